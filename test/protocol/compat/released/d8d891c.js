var Kn=Symbol.for("holdfast"),te=class extends Error{constructor(e,t={}){super(e,t),Object.assign(this,t),Object.defineProperty(
this,Kn,{value:!0})}},de=class extends te{name="LockTimeoutError";code="TIMEOUT"},F=class extends te{name="LockLostError";code="\
LOST"},Me=class extends te{name="LockBackendError";code="BACKEND"},v=class extends te{name="LockOptionsError";code="OPTI\
ONS"},Ge=class extends te{name="LockClosedError";code="CLOSED"};function Kt(n,e){let{[Kn]:t,code:r}=Object(n);return t===
!0&&(!e||r===e)}var Bt=class{#e;constructor(e){this.#e=e}cancel(){clearTimeout(this.#e)}unref(){this.#e.unref?.()}},Bn={now:()=>Date.now(),
monotonic:()=>performance.now(),timer:(n,e)=>new Bt(setTimeout(e,Math.min(Math.max(n,0),2147483647))),random:()=>Math.random(),
randomBytes:n=>crypto.getRandomValues(new Uint8Array(n))};function Ue(n){return n.replace(/t[\w-]{22}(?![\w-])/g,"<token>").replace(/(:\/\/)[^\s"']*@|(Bearer )[^\s"']+/gi,"$1$2<s\
ecret>@")}function Yt(n,e=3){try{let{message:t,code:r,cause:o,errors:s}=Object(n),i=o??s?.[0],a=`${t||r||n}`.replace(/, command was:[\s\S]*/,
"");return Ue(a)+(i&&e?`: ${Yt(i,e-1)}`:"")}catch{return"an unreadable error"}}var Qt="Allow this user eval evalsha set get del pttl pexpire time scan @sortedset, on this key, fence.7t5:* alive.dcr7:\
* queue.b0v5:* shared.nla:* and result.qdb:*",Yn="Use Redis 6.2 or later",Xt="Check that Redis is up, and its address",ko=[
[/^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|Unauthorized|HTTP 40[13])/,"Check the password or token"],[/^NOPERM/,Qt],[/^(ERR )?(The user executing the script|ACL failure in script)/,
Qt,!1,!0],[/^WRONGTYPE/,"Something else is at this key: take another name or prefix"],[/^OOM/,"Free memory, or raise max\
memory"],[/^ERR DB capacity/,"Delete keys, or take a larger plan"],[/^(ERR max .*size|HTTP 413)/,"Take a shorter name, o\
r leave a smaller result"],[/Too many subrequests/,"Wait less, or raise the limit of this Worker"],[/^ERR max .*request/,
"Raise the quota, or poll less"],[/^ERR max .*(clients|connections)/,"Close connections, or allow more",!0],[/^(ERR )?unknown( redis)? command called/i,
Yn,!1,!0],[/^(ERR )?unknown command/i,Yn],[/^(MOVED|ASK) /,"This is a Redis Cluster: use a client for one"],[/^CROSSSLOT/,
"Use a Redis that hashes keys like a Cluster"],[/^DENIED/,"Set a password on the server"],[/^MISCONF/,"Check its disk",!0],
[/^NOREPLICAS/,"Connect replicas",!0],[/^READONLY/,"Connect to the master",!0],[/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,
"Try again later",!0]],bo=/^(Command failed: |ERR Error running script .*?: (?=@user_script)|@user_script: ?\d+: |-)+|\.*( script: \w+, on @user_script:\d+)?\.*$/g;
function Eo(n){let{digest:e,code:t,$$typeof:r}=Object(n);return typeof e=="string"||t==="NEXT_STATIC_GEN_BAILOUT"||typeof r==
"symbol"}function R(n){let{outage:e}=Object(n);if(e)return e;let t=Yt(n).replace(bo,"");if(Eo(n))return{text:t,hint:"",refused:!0,
passing:!1,steering:n};let r=Object(n).definitive===!0,o=[/$/,Xt,!r,!r],[,s,i=!1,a]=ko.find(([l])=>l.test(t))??o;return{
text:t,hint:xo(n)??s,refused:!a,passing:i}}function xo(n){let{hint:e}=Object(n);return typeof e=="string"&&e?Ue(e):void 0}
function Qn(n,e){if(!e)throw n;let t=R(n);throw{outage:{...t,server:e,hint:t.hint===Xt?"Try again later":t.hint}}}function ot(n,e){
let t=R(n),r=JSON.stringify(e).slice(1,-1),o=t.text.replaceAll(e,"<result>").replaceAll(r,"<result>");return{outage:{...t,
text:o}}}function N(n,e,t){let{text:r,hint:o,errors:s,server:i="Redis"}=t,a=new Error(r);return new Me(`${i} did not ${e}\
 ${JSON.stringify(n)}: ${r}. ${o}.`,{lockName:n,cause:a,errors:s??[a]})}function st(n){let{hint:e,text:t}=R(n);return e===
Qt&&!/ 'eval/i.test(t)}function Xn(n){let{hint:e,text:t}=R(n);return e===Xt&&t.startsWith("ERR ")}function Zt(n){return/\bTRYAGAIN\b/.
test(R(n).text)}var Jt=new WeakMap;function To(n){let e=Jt.get(n);if(e)return e;let t=new Set,r=()=>{for(let s of[...t])s()},o={callbacks:t,
listener:r};return Jt.set(n,o),n.addEventListener("abort",r),o}function it(n,e){if(n.aborted)return e(),()=>{};let{callbacks:t,
listener:r}=To(n);return t.add(e),()=>{!t.delete(e)||t.size||(Jt.delete(n),n.removeEventListener("abort",r))}}var ye={min:100,max:1e3,factor:1.12,jitter:.5},So=5;function at(n,e,t){let r=Math.min(t.max,t.min*t.factor**(n-1));return zt(
Math.min(t.max,r*(1+t.jitter*(2*e-1))))}function zt(n){return Math.max(So,Number(n)||0)}var P=class{stopped;abandon;stop(e){this.stopped??={reason:e},this.abandon?.(e)}};function en(n,e,t){let r=n.timer(e,()=>{
r=n.timer(0,t)});return{cancel:()=>r.cancel()}}function _(n,e,t,r){return new Promise((o,s)=>{if(r?.stopped)return s(r.stopped.
reason);let i,a=d=>{l(),s(d)},l=()=>{i?.cancel(),r?.abandon===a&&(r.abandon=void 0)};r&&(r.abandon=a);try{t(e).then(d=>{
l(),o(d)},a),r?.stopped||(i=en(n,e,()=>a(new Error(`no answer within ${Math.round(e)} ms`))))}catch(d){a(d)}})}function lt(n,e,t,r){
return new Promise((o,s)=>{if(t.stopped)return s(t.stopped.reason);let i=d=>{l.cancel(),s(d)},a=()=>{l.cancel(),t.abandon===
i&&(t.abandon=void 0),o()},l=n.timer(e,a);t.abandon=i,r?.(a)})}var vo={min:50,max:5e3,factor:2,jitter:1},Ao=50;function j(n,e,t){let{clock:r,commandTimeout:o,scope:s,began:i=r.monotonic()}=n;
return t(Zn(r,i+o,s)).catch(a=>Ro(a,n,i,e,t))}function Zn(n,e,t){return r=>_(n,Math.max(1,e-n.monotonic()),r,t)}async function Ro(n,{
name:e,commandTimeout:t,until:r,scope:o,late:s,background:i,...a},l,d,c){let{clock:h}=a,f;try{for(let m=1;;m++){let u=R(
n);if(u.steering)throw u.steering;let p=h.monotonic(),g=r-p;if(!u.passing||o?.stopped||g<Ao)throw N(e,d,u);s&&(f??=h.timer(
Math.max(0,l+t-p),()=>{h=i??h,s()}));let y=Math.min(at(m,h.random(),vo),g/2);await lt(h,y,o??new P).catch(()=>{});try{return await c(
Zn(h,Math.min(h.monotonic()+t,r),o))}catch(w){n=w}}}finally{f?.cancel()}}async function Oo({background:n,cleanUps:e},t,r,o){let{commandTimeout:s}=t.settings,{name:i}=t.keys,a=new P,l=j({clock:n,
name:i,commandTimeout:s,until:o,scope:a},"clean up after",c=>r.release(t,c)),d={until:o+s,over:()=>l,end:()=>a.stop({definitive:!0,
message:"given up"})};e.add(d,n.monotonic());try{await l}finally{e.delete(d)}}async function D(n,e,t){let{background:r,emit:o,
store:s}=n,{keys:i,settings:a}=e,l=r.monotonic(),d=l+a.ttl,c=Promise.all((t??s.parts??[s]).map(h=>Oo(n,e,h,d).catch(f=>{
let m=r.monotonic()-l;o?.({type:"failed",name:i.name,ms:m,attempts:1,owner:a.owner,during:"clean-up",error:f})})));ue(a.
waitUntil,c),await c}async function ue(n,e){try{await(typeof n=="function"?n(e):n?.waitUntil(e))}catch{}}var je=Symbol("holdfast");function Q(){return new Ge("These locks were closed.")}function Jn(n){return{now:()=>n.now(),monotonic:()=>n.
monotonic(),timer(e,t){let r=n.timer(e,t);return r.unref(),r},random:()=>n.random(),randomBytes:e=>n.randomBytes(e)}}function zn(n,{mono:e,wall:t}){return Math.max(n.monotonic()-e,n.now()-t)}function we(n){return n-n/100-2}function ke(n){
return Math.min(n/10,25)}var ct=class{mono=-1/0;#e=-1/0;#t;constructor(e){this.#t=e}left(){return Math.min(this.mono-this.#t.
monotonic(),this.#e-this.#t.now())}extend({mono:e,wall:t},r){let o=Math.min(e-this.#t.monotonic(),t-this.#t.now())+r;return o>
this.left()&&(this.mono=e+r,this.#e=t+r),o}};var Lo={expired:"its time ran out. Take a longer ttl, use renew, or do not block the event loop",unreachable:"its time r\
an out without a reply",deleted:"its key was gone. Look for eviction, a failover or a DEL",taken:"another caller or forc\
eRelease took it","max-hold":"it was held for maxHold. Raise that, or extend()",closed:"close() was called"};function ne(n,e,t,r){
let o=`The lock ${JSON.stringify(n)} was lost: ${r??Lo[e]}.`;return new F(o,{lockName:n,reason:e,result:t})}var dt=class{#e;#t="";#r=0;constructor(e){this.#e=e}mint(e,t,r=1){if(this.#r===this.#t.length){let i=btoa(String.fromCharCode(
...this.#e.randomBytes(4224)));this.#t=i.replaceAll("+","-").replaceAll("/","_"),this.#r=0}let o=this.#t.slice(this.#r,this.#r+
22);this.#r+=22;let s=r>1?`t${o}:${r===1/0?"*":r}`:t?`t${o}:`:`t${o}`;return e?`${s} ${e}`:s}};function er(n){return typeof n==
"string"&&/^t[\w-]{22}(:(\*|\d+)?)?( |$)/.test(n)}function ut(n){let e=n.indexOf(" ");return e<0?void 0:n.slice(e+1)||void 0}
function De(n){if(n.length<25||n[24]===" ")return 1;let[,e]=/^.{23}:(\*|\d+)/.exec(n)??[];return e==="*"?1/0:Number(e??1)}var ft=class{#e;#t;#r=0;constructor(e){this.#e=e}take(e,t){let r=this.#t,o=r?_(e,this.#r*this.#e,()=>r).then(t,t):t();return this.#r++,
this.#t=o,o.then(this.#n,this.#n),o}#n=()=>{--this.#r===0&&(this.#t=void 0)}};var X=class{keys;settings;token;fence;inLine;owner;ttl;leaves;stopped;#e;#t;#r;#n=!1;#o;#i="expired";#s;#a=1/0;#l;#c=0;#u;#d=new P;#f;#g;#m;#h;#y;constructor(e,t,r,{
token:o,fence:s,inLine:i},a){this.#e=e,this.keys=t,this.settings=r,this.token=o,this.fence=s,this.inLine=i,this.owner=ut(
o),this.ttl=r.ttl,this.#r=new ct(e.clock),this.#g=new ft(r.commandTimeout),this.#t=a,this.#l=r.renew,this.#s=r.renew?this.#t+
r.maxHold:1/0}get until(){return this.#r.mono+(this.#m?this.settings.commandTimeout:0)}left(){let e=this.#r.left();return e<=
0&&this.#n&&this.lose(this.#i),this.#o?0:Math.max(0,e)}expiresAt(){return Math.floor(this.#e.clock.now()+this.#r.left())}usable(){
return this.left()>0||!(this.#o||this.#n||this.#e.closing)}prolong(e,t=we(e.left)){let{clock:r,holds:o}=this.#e,s=this.#r.
extend(e,t);if(this.#n)return;if(this.#n=!0,s<=0){this.lose(this.#i);return}let i=r.monotonic();o.add(this,i),this.#l&&(this.#a=
i+Math.min(this.ttl,s+e.left-t)/3),this.#w(i,s)}#p=()=>this.#w(this.#e.clock.monotonic(),this.left());#w(e,t){this.#u?.cancel();
let r=t-ke(this.ttl);if(this.#o||(e>=this.#s?this.lose("max-hold"):r<=0&&this.lose(this.#i),this.#o))return;e>=this.#a&&
this.#b(e);let o=Math.min(r,this.#s-e,this.#a-e);this.#u=this.#e.background.timer(Math.max(1,o),this.#p)}async#b(e){if(this.#a=
1/0,!this.#l)return;if(e>=this.#t+this.settings.maxHold){this.#i="max-hold";return}let{background:t}=this.#e,r=++this.#c,
o=Math.min(this.settings.commandTimeout,this.ttl/3);try{let s=await this.#E("renew",this.ttl,{clock:t,commandTimeout:o,until:0,
scope:this.#d});this.#i="expired",s&&this.#k({type:"renewed",attempts:r}),this.#a=t.monotonic()+this.ttl/3}catch(s){this.#i=
"unreachable",this.#o||this.#k({type:"failed",during:"renew",attempts:r,error:s}),this.#a=e+this.ttl/6}this.#p()}drop(){
this.#l=!1}refresh(e,t){let{clock:r}=this.#e,{commandTimeout:o}=this.settings;return this.#E(e,t,{clock:r,commandTimeout:o,
until:r.monotonic()+o})}#E(e,t,r){return this.#g.take(r.clock,async()=>{if(!this.usable())return!1;let o=await j({name:this.
keys.name,...r},e,i=>this.#e.store.extend(this,t,i));if(!this.usable())return!1;let{outcome:s}=o;return s==="held"?this.
prolong(o):s==="forced"||this.#n&&s==="busy"?this.lose("taken"):this.lose(this.#n?"deleted":"expired"),this.left()>0})}async extend(e){
if(this.#e.store.check?.({ttl:e}),!await this.refresh("extend",e))throw this.lossError();if(this.ttl=Math.max(this.ttl,e),
this.#s=Math.max(this.#s,this.#r.mono),this.#p(),!this.left())throw this.lossError();return this.expiresAt()}lose(e){if(this.#o)
return;let t=ne(this.keys.name,e);this.stop(t);try{this.#f?.abort(t)}catch{}this.#k({type:"lost",reason:e,error:t})}stop(e){
this.#o??=e,this.#u?.cancel(),e!=="released"&&this.#d.stop(e),this.#e.holds.delete(this),this.stopped?.(),this.#y?.()}over(){
return this.#m??new Promise(e=>{this.#y=e})}end(){return this.#m?this.#d.stop({definitive:!0,message:"given up"}):(this.
lose("closed"),this.conclude(this.#e.clock.monotonic()+this.settings.commandTimeout))}keepFor(){let{minHold:e}=this.settings;
return e&&Math.max(0,Math.ceil(e-(this.#e.clock.monotonic()-this.#t)))}release(e,t){return this.#m??=this.#x(e,t),this.#m}async#x(e,t){
let r=this.left()>0,o=this.#o,s=o instanceof F?o.reason:void 0;if(o==="handed over"||s==="deleted"||s==="taken")return!1;
this.stop("released");let{clock:i,background:a,cleanUps:l,store:d}=this.#e,{commandTimeout:c}=this.settings,h=i.monotonic(),
f={clock:i,name:this.keys.name,commandTimeout:c,began:h,until:e??(this.#n?this.#r.mono:h+c),scope:o?new P:this.#d,late:t,
background:a};this.#d=f.scope;let m=()=>(this.#d.abandon?.("given up"),j(f,"release",p=>d.release(this,p)));l.add(this,h);
let u;try{u=await this.#g.take(i,m)}catch(p){throw this.#k({type:"failed",during:"release",error:p}),p}finally{l.delete(
this)}return u==="forced"?this.#h="taken":u==="unrecorded"?this.#h="deleted":u==="gone"&&!(r&&this.#r.left()>0)&&(this.#h=
"expired"),this.#h?o||this.#k({type:"lost",reason:this.#h,error:ne(this.keys.name,this.#h)}):this.#k({type:"released"}),
!this.#h}conclude(e){this.left();let t=this.#o;return new Promise(r=>{let o=()=>r(t instanceof F?t.reason:this.#h),s=this.
release(e,()=>{ue(this.settings.waitUntil,s),o()}).then(o,o)})}signal(){return this.left(),this.#f??=new AbortController,
this.#o instanceof F&&this.#f.abort(this.#o),this.#f.signal}lossError(){let e=this.#o;return e instanceof F?e:ne(this.keys.
name,e?"deleted":"closed",void 0,e&&`it was ${e}`)}#k(e){let{emit:t,clock:r}=this.#e,{name:o}=this.keys;t?.({name:o,ms:r.
monotonic()-this.#t,attempts:1,owner:this.owner,...e})}};function be(n,{keys:e,settings:t,token:r},o){let s={token:r,fence:o.
fence,inLine:!!o.inLine},i=new X(n,e,t,s,n.clock.monotonic());return i.prolong(o),i}var tr="fence.7t5:",oe="queue.b0v5:",Ve="result.qdb:",He="alive.dcr7:",mt="shared.nla:",tn=[tr,oe,Ve,He,mt];function re(n,e){
return typeof n!="string"||/\p{Cs}/u.test(n)?!1:n.length*3<=e||new TextEncoder().encode(n).length<=e}function ht(n,e){if(!e||
!re(e,1024)||!re(n,1024))return;let t=n+e;if(!tn.some(r=>t.startsWith(r)))return{name:e,lock:t,record:tr+t}}var We=864e5,Po={ms:1,s:1e3,m:6e4,h:36e5};function A(n,e,t){let r=Object.prototype.toString.call(e).slice(8,-1),o=r==="O\
bject"||r==="Array"?"an object":`of type ${r}`,s=typeof e=="string"?JSON.stringify(e):Object(e)===e?o:String(e);throw new v(
`${n} is ${s}: expected ${t}.`)}function pt(n,e,t,r,o,s){if(typeof t=="number"&&t>=r&&t<=o)return t;A(n,e,`${s} from ${r}\
 to ${o}`)}var rn=n=>Number.isSafeInteger(n)||n===1/0?n:void 0;function $(n,e,t,r){let[,o,s=""]=typeof e=="string"&&/^(\d+(?:\.\d+)?) ?(ms|s|m|h)$/.
exec(e)||[],i=o?Math.round(Number(o)*Po[s]*1e3)/1e3:e;return pt(n,e,rn(i),t,r,'whole milliseconds, or "250ms", "30s", "5\
m", "1h",')}function qe(n){let e=typeof n=="number"||typeof n=="string"?Number(n):0;return e>0&&e<1e3&&A("ttl",n,`"${n}s\
" or "${n}ms": below 1000 a bare number is ambiguous`),$("ttl",n,20,We)}function Co(n){if(typeof n=="function")return n;
let e=gt(n,"retry",Object.keys(ye)),{min:t=ye.min}=e,r={...ye,max:Math.max(ye.max,t),...e};for(let[o,s]of Object.entries(
r)){let i=o==="factor"?1:o==="max"?t:0;pt(`retry.${o}`,s,s,i,o==="jitter"?1:We,"a number")}return r}function Io(n,e){if(typeof(Object(
n).waitUntil??n)!="function"&&A(e,n,"a function, or an object that has it"),typeof n=="function"&&No(n))throw new v("wai\
tUntil fails without its object: pass that, waitUntil: ctx.");return n}function No(n){if(n.name!=="waitUntil"||!/^waitUntil\(|\[native code]/.
test(String(n)))return!1;try{return n(Promise.resolve()),!1}catch(e){return e instanceof TypeError}}var nn=(n,e)=>(t,r)=>$(
r,t,n,e),Ee=(n,e)=>(t,r)=>n(t)?t:A(r,t,e),Fe=Ee(n=>typeof n=="boolean","a boolean"),nr={ttl:qe,wait:nn(0,1/0),maxAttempts:(n,e)=>pt(
e,n,rn(n),1,1/0,"a whole number"),retry:Co,commandTimeout:nn(1,We),renew:Fe,maxHold:n=>n,minHold:nn(0,We),fair:Fe,fence:Fe,
owner:Ee(n=>re(n,256),"well-formed text of up to 256 bytes"),signal:Ee(n=>n===null||typeof n.aborted=="boolean"&&typeof n.
addEventListener=="function","an AbortSignal"),waitUntil:Io,mode:Ee(n=>n==="exclusive"||n==="shared",'"exclusive" or "sh\
ared"'),limit:(n,e)=>pt(e,n,rn(n),1,1/0,"a whole number"),steal:Fe},_o={ifAvailable:Fe,prefix:Ee(n=>re(n,1024),"a string\
, well-formed and of up to 1024 bytes"),clock:n=>n,onEvent:Ee(n=>typeof n=="function","a function")};function gt(n,e,t){
let r=Object.entries(Object(n)),o=!r.length&&Object.prototype.toString.call(n)!=="[object Object]";typeof n=="function"&&
A(e,n,"an object; a callback is the last argument of request"),(Object(n)!==n||o)&&A(e,n,"an object");let s=r.filter(([,
i])=>i!==void 0);for(let[i]of s)t.includes(i)||A(`A name in ${e}`,i,`one of ${t.join(", ")}`);return Object.fromEntries(
s)}var $o={};function Ke(n,e=[]){if(n===void 0)return $o;let t=gt(n,"options",[...Object.keys(nr),...e]);for(let r in t){
let o=nr[r]??_o[r];o&&(t[r]=o(t[r],r))}return t}function yt(n,e){let{minHold:t=0}=n,r=Math.max(n.ttl??3e4,t),{mode:o,limit:s=o===
"shared"?1/0:1,steal:i=!1}=n;if(s>1&&(i||o==="exclusive"))throw new v(`${i?"steal: true":'mode: "exclusive"'} allows one\
 holder only: leave out limit or mode.`);let a=$("maxHold",n.maxHold??Math.max(9e5,r),r,1/0);return{wait:1e4,maxAttempts:1/0,
retry:ye,renew:e,fence:!0,ifAvailable:!1,owner:void 0,waitUntil:void 0,...n,ttl:r,minHold:t,maxHold:a,limit:s,steal:i,commandTimeout:Math.
min(n.commandTimeout??5e3,r),recordTtl:r+(a===1/0?We:a)+36e5}}function wt(n,{retry:e},t){return typeof e=="function"?e(n):
at(n,t.random(),e)}function rr(n,e){let t=ht(n,e);if(t)return t;let r="text of 1 to 1024 bytes";(typeof e!="string"||!e)&&
A("The name",e,`${r}, such as "invoice:42"`),re(e,1024)||A("The name",e,`well-formed ${r}`),A("The name",e,`one that aft\
er the prefix does not start with ${tn.join(" ")}`)}var or=10,se=class{keys;settings;waits;began;until;plain=!1;askTime=!1;longestPause=1/0;#e;#t;#r;#n=new P;#o;#i=0;#s=0;#a;#l;#c;#u=-1/0;#d=1/0;#f;#g=!1;constructor(e,t,r,o,s=e.
store){this.#e=e,this.#t=s,this.keys=t,this.settings=r,this.#r=o,this.waits=!o&&r.wait>0,this.began=e.clock.monotonic(),
this.until=this.began+(this.waits?r.wait:r.commandTimeout)}get token(){return this.#a?.token??""}run(){return this.#e.waits.
add(this,this.began),this.#o=this.#m(),this.#o}over(){return this.#o??Promise.resolve()}end(){this.#n.stop(Q())}wake(){this.#g=
!0,this.#f?.()}pause(){return wt(this.#i,this.settings,this.#e.clock)}async#m(){let{signal:e}=this.settings,t=e&&it(e,()=>this.#n.
stop(e.reason)),r;try{for(let{began:o}=this;;o=this.#e.clock.monotonic()){let s=await this.#w(o);if(r=s?.outcome,r==="gr\
anted"||r==="served")return s;if(!await this.#k(o,s))break}}finally{t?.(),this.#e.waits.delete(this);let o=this.#t.leave?.(
this),s=this.#s?o:void 0,i=r==="served"?this.#a?.maybeGranted:this.#h();r!=="granted"&&(s||i)&&this.#y(s)}if(!(this.#l&&
this.#r))throw this.#l?this.#v(this.#l):this.#S()}#h(){return!!this.#a?.maybeGranted||this.#s>0&&(!!this.#n.stopped||!!this.#l&&
this.settings.fence&&this.waits)}#y(e=this.#t.leave?.(this)){let{keys:t,settings:r,token:o}=this;o&&D(this.#e,{keys:t,settings:r,
token:o,who:e}),this.#a=void 0}#p=e=>{let{clock:t}=this.#e,r=this.#a,o=this.#s?t.monotonic():this.began,s=Math.max(1,Math.
min(this.settings.commandTimeout,this.until-o));return _(t,s,a=>(this.#s++,r.maybeGranted=!0,e(a)),this.#n)};#w(e){let{tokens:t}=this.#e,
{settings:r}=this;this.#a?.isSpent?.()&&(this.#a.maybeGranted&&this.#y(),this.#a=void 0),this.#g=!1;let o=this.token||t.
mint(r.owner,!!this.#t.relays,r.limit),s=!!this.#a?.maybeGranted,i={token:o,maybeGranted:s};this.#a=i,this.#i++,this.plain=
this.#i===1&&!r.fence&&r.maxAttempts>1,this.askTime=this.waits&&this.#u<=e;let a=this.#s;return this.#t.acquire(this,this.#p).
then(l=>(i.maybeGranted=s,this.#E(l,i,e)),l=>this.#b(l,i,s,this.#s-a))}#b(e,t,r,o){if(this.#n.stopped)throw this.#n.stopped.
reason;let s=R(e);if(t.maybeGranted=r||!s.givesBack&&(!s.refused||o>1),s.givesBack&&(t.isSpent=()=>!0),s.steering)throw s.
steering;if(this.#x(s),!s.passing)throw this.#S()}#E(e,t,r){let{clock:o}=this.#e,{ttl:s}=this.settings,i=o.monotonic();return this.#d=
Math.min(this.#d,i-r),e.outcome==="granted"?(e.left=Math.min(e.left,s),we(e.left)-Math.max(i-e.mono,o.now()-e.wall)>ke(s)?
(this.#T("acquired"),e):(this.#c=R("the grant was late"),this.#y(),{...e,outcome:"spent"})):(t.isSpent=e.isSpent,e.outcome===
"spent"&&!e.isSpent&&(this.#a=void 0),e.outcome==="spent"||e.outcome==="served"||(this.#l||this.#T("waiting"),this.#l=e,
e.left>=0&&(this.#u=i+e.left+1)),e)}#x(e){let t=this.#e.clock.monotonic()>=this.until-1;if(this.#c&&t&&!e.refused)return;
let r=t&&this.waits&&this.settings.wait<this.settings.commandTimeout;this.#c=r?{...e,hint:`${e.hint}; the wait was short\
er than its answer`}:e}async#k(e,t){let{clock:r}=this.#e,{maxAttempts:o,commandTimeout:s}=this.settings,i=r.monotonic(),
a=this.until-or-(this.#d===1/0?0:this.#d);if(!this.waits||this.#s>=o||i>=this.until-or||e>=a)return!1;if(t?.outcome==="s\
pent"&&!t.isSpent)return!0;let l=this.#a?.isSpent?.()?2*r.random()*Math.min(i-e,s):0,d=zt(t?.pause??Math.min(this.pause(),
this.longestPause))+l;return this.#u>e&&(d=Math.min(d,Math.max(this.#u-i,1))),!this.#g&&a>i&&await lt(r,Math.min(d,a-i),
this.#n,c=>{this.#f=c}),this.#f=void 0,!0}#T(e){let{emit:t,clock:r}=this.#e,{owner:o}=this.settings;t?.({type:e,name:this.
keys.name,ms:r.monotonic()-this.began,attempts:this.#s,owner:o})}#S(){let{emit:e,clock:t}=this.#e,{name:r}=this.keys,o=N(
r,"grant",this.#c??R("no usable answer")),s=t.monotonic()-this.began;return e?.({type:"failed",name:r,ms:s,attempts:this.#s,
owner:this.settings.owner,during:"acquire",error:o}),o}#v({label:e}){let{clock:t,holds:r}=this.#e,{lock:o,name:s}=this.keys,
{wait:i,maxAttempts:a}=this.settings,l=this.#s,d=Math.round(t.monotonic()-this.began),c=e?` by ${JSON.stringify(e)}`:"",
h=i>0&&l>=a,f=i>=100&&!h?` for all of ${d} ms`:"",m=h?`maxAttempts: ${a} ended the wait. Raise it`:"Raise wait",u=`${JSON.
stringify(s)} was held${c}${f}. ${m}, or try again later.`;return i>0&&i<100&&(u+=' Numbers are milliseconds: for second\
s write "5s".'),[...r].some(p=>p instanceof X&&p.keys.lock===o&&p.left()>0)&&(u+=" This process holds it: inside its cal\
lback a call waits for itself."),new de(u,{lockName:s,waited:d,attempts:l,holder:e||void 0})}};async function on(n,e,t){let r=e.monotonic()+t;for(let o=t;n.size&&o>0;o=r-e.monotonic())await _(e,o,()=>Promise.allSettled(
[...n].map(i=>i.over()))).catch(()=>{})}async function sn(n){await Promise.all([...n].map(e=>e.end()))}async function sr({
store:n,clock:e,waits:t,holds:r,cleanUps:o},s,i){await sn(t),await on(t,e,i),n.close?.(),await on(r,e,s),await sn(r),await on(
o,e,i),await sn(o)}var ar=({token:n})=>De(n)>1?"shared":"exclusive",V=Symbol("hold"),ir={remaining:n=>n.left(),extend:async(n,e)=>n.extend(
e===void 0?n.ttl:qe(e)),verify:n=>n.refresh("verify"),release:n=>n.release(),[Symbol.asyncDispose]:async n=>{await n.conclude()},
handOver(n){if(n.names)throw new v("A lease of several names cannot be handed over.");if(!n.usable())throw n.lossError();
n.stop("handed over");let{keys:e,token:t,fence:r,ttl:o,inLine:s,settings:i}=n;return{name:e.name,token:t,fence:r,ttl:o,minHold:n.
keepFor(),fair:s||!!i.fair}},toJSON:n=>({name:n.keys.name,owner:n.owner,mode:ar(n),expiresAt:n.expiresAt()})},ln=class n{static{
for(let e of Reflect.ownKeys(ir)){let t=ir[e];Object.defineProperty(n.prototype,e,{configurable:!0,get(){let r=this[V]();
return(...o)=>t(r,...o)},set(r){Object.defineProperty(this,e,{value:r,writable:!0,configurable:!0})}})}}constructor(e){Object.
defineProperty(this,V,{value:()=>e})}get name(){return this[V]().keys.name}get names(){let{names:e,keys:t}=this[V]();return e??
[t.name]}get token(){return this[V]().token}get owner(){return this[V]().owner}get mode(){return ar(this[V]())}get fence(){
let{fence:e,keys:t}=this[V]();if(e)return e;throw new v("This lease has no fence: the lock was taken with fence: false.",
{lockName:t.name})}get expiresAt(){return this[V]().expiresAt()}get held(){return this[V]().left()>0}get signal(){return this[V]().
signal()}};function Be(n){return new ln(n)}var an;function kt(n){let e=Be(n);return!n.settings.renew||!globalThis.FinalizationRegistry||
(an??=new FinalizationRegistry(t=>t.drop()),an.register(e,n,n),n.stopped=()=>an?.unregister(n)),e}var xe=class{size=0;#e;#t;add(e,t){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=t-6e4&&
this.#r(o)}this.#r(e)}#r(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.size++}delete(e){
let{list:t,before:r,after:o}=e;t===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=e.after=void 0,this.
size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}};function bt({clock:n},{commandTimeout:e},t,r,o){return j({clock:n,name:t,commandTimeout:e,until:n.monotonic()+e},r,o)}async function cn(n,e,t){
let{name:r}=t,o=await bt(n,e,r,"report on",p=>n.store.query({keys:t,settings:e},p)),{outcome:s,left:i,label:a,fence:l,waiting:d,
holders:c=[]}=o,h=s==="free"?0:i<0?1/0:i,f=c.filter(([p])=>p[0]!==".").map(([p,g])=>({owner:ut(p),fence:l,remaining:g,mode:"\
shared"}));s==="held"&&f.push({owner:a||void 0,fence:l,remaining:h});let m=f.length>0,u={name:r,held:m,kept:!m&&s!=="fre\
e",holders:f,remaining:h};return(d||e.fair&&d!==void 0)&&(u.waiting=d),u}async function*lr(n,e,t){let r=new Set,o=s=>bt(
n,e,t,"list",i=>i(s));for await(let s of n.store.scan(t,e,o)){let i=ht(t,s.slice(t.length));if(!i||r.has(s))continue;r.add(
s);let a=await cn(n,e,i);a.remaining&&(yield a)}}async function cr(n,e,t){let{store:r,clock:o,tokens:s}=n,{name:i}=t,a={
...e,fence:!0},l={keys:t,settings:a,token:s.mint(a.owner,!!r.relays)},d=o.monotonic();try{for(let c=1;;c++){let h=await bt(
n,a,i,"free",m=>r.force(l,m));if(h==="granted")break;if(h!=="busy")return!1;let f=Math.round(o.monotonic()-d);if(n.closing||
f>=a.commandTimeout){let m=`${JSON.stringify(i)} went from holder to holder for all of ${f} ms. Stop them first.`;throw new de(
m,{lockName:i,waited:f,attempts:c})}}return await bt(n,a,i,"free",c=>r.release(l,c)),!0}catch(c){throw n.closing||D(n,l),
c}}var L=`
local call, lock, record, token = redis.call, KEYS[1], KEYS[2], ARGV[1]
local id = token:sub(1, 23)

local function reply(outcome, left, fence, value)
  local owner, label
  if value then owner, label = value:match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$') end
  return { outcome, left or -1, fence or '', '=' .. (owner and #owner == 23 and label or '') }
end

-- Returns the last fence of the name, the entries behind it, and the mark of this token.
local function read_record()
  local last, entries = (call('GET', record) or ''):match('^(%d*)(.*)$')
  local at = entries:find(id, 1, true)
  return last, entries, at and entries:sub(at - 1, at - 1)
end

-- Returns a fence larger than the last, and at least the server's time in microseconds; then by how many ms it is large\
r.
local function next_fence(last, time)
  local now = time[1] * 1000000 + time[2]
  local fence = math.max((tonumber(last) or 0) + 1, now)
  assert(fence < 9007199254740992, 'the last fence of this name is too large')
  return ('%.0f'):format(fence), math.ceil((fence - now) / 1000)
end

local function record_grant(granted, entries, record_ttl, fence, ahead)
  if entries:byte() == 43 then entries = '.' .. entries:sub(2) end
  call('SET', record, fence .. '+' .. granted .. entries:sub(1, 168), 'PX', ahead + record_ttl)
  return fence
end

-- Writes for a token that has the lock. A full server refuses a script whose first write may need memory, and no later \
one.
local function write(key, value, ttl)
  if redis.pcall('SET', key, value, 'PX', ttl).err then
    call('PEXPIRE', key, ttl)
    call('SET', key, value, 'PX', ttl)
  end
end
`,dn=`
if not held or held == token or held == '?' .. token then
  local ttl, record_ttl, left, fence = ARGV[2], ARGV[3], ARGV[2], ''
  if held == token then left = call('PTTL', lock) end
  if record_ttl ~= '' then
    local last, entries, mark = read_record()
    if mark and not (held and mark == '+') then return reply('spent') end
    fence = mark and last or record_grant(id, entries, record_ttl, next_fence(last, call('TIME')))
  end
  if held == '?' .. token then write(lock, token, ttl) elseif not held then call('SET', lock, token, 'PX', ttl) end
  return reply('granted', left, fence)
end
`,W=`${L}
local held = call('GET', lock)
${dn}
return reply(held:find('^%??t[%w_-]+:') and 'relayed' or 'busy', ARGV[4] == '1' and call('PTTL', lock), '', held)`,dr=`
if type(redis.pcall('PEXPIRE', lock, ttl, 'GT')) == 'table' then
  local left = call('PTTL', lock)
  if left >= 0 and left < tonumber(ttl) then call('PEXPIRE', lock, ttl) end
end
`,ie=`${L}
local held, ttl = call('GET', lock), ARGV[2]
if held == token or held == '?' .. token then
  if ttl ~= '' then ${dr} end
  -- A process of ab04b0e begins before it has confirmed the lock. A full server may refuse that to verify().
  if held ~= token then redis.pcall('SET', lock, token, 'KEEPTTL') end
  return reply('held', ttl ~= '' and ttl or call('PTTL', lock))
end
local mark = record and select(3, read_record())
return reply(mark == '!' and 'forced' or held and held ~= '.' .. token and 'busy' or 'gone', -1, '', held)`,Te=`${L}
local ttl = ARGV[2]
if call('GET', lock) ~= token then return reply('gone') end
${dr}
local last, entries = read_record()
if (tonumber(last) or 0) < tonumber(ARGV[4]) then
  call('SET', record, ARGV[4] .. entries, 'PX', math.max(call('PTTL', record), ARGV[3]))
end
return reply('held', ttl)`,M=`${L}
local keep_for, record_ttl = ARGV[2], ARGV[3]
local held, kept = call('GET', lock), '.' .. token
if held == token or held == '?' .. token then
  if keep_for == '0' then call('DEL', lock) else write(lock, kept, keep_for) end
  held = kept
end
if held == kept then return reply('freed') end
local last, entries, mark = read_record()
if mark == '!' then return reply('forced') end
if mark or record_ttl == '' then return reply('gone') end
local first = entries:byte() == 43 and 24 or 0
local text = (last == '' and 0 or last) .. entries:sub(1, first) .. '.' .. id .. entries:sub(first + 1, first + 144)
write(record, text, math.max(call('PTTL', record), record_ttl))
return reply(#entries < 192 and 'unrecorded' or 'gone')`,Z=`
if redis.call('GET', KEYS[1]) == ARGV[1] then redis.pcall('SET', KEYS[#KEYS], ARGV[#ARGV], 'PX', ARGV[#ARGV - 1]) end
`,ae=`${L}
local ttl, record_ttl, expected = ARGV[2], ARGV[3], ARGV[4]
local held = call('GET', lock)
local last, entries = read_record()
if held == token then return reply('granted', call('PTTL', lock), last) end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end
write(lock, token, ttl)
local mark, old = held:match('^([.?]?)(t[%w_-]+)')
if old and #old == 23 then
  local at = entries:find(old, 1, true)
  if at then entries = entries:sub(1, at - 2) .. entries:sub(at + 23) end
  entries = (mark == '.' and '.' or '!') .. old .. entries:gsub('%+', '.', 1)
end
local fence = record_grant(id, entries, record_ttl, next_fence(last, call('TIME')))
return reply('granted', ttl, fence)`,fe=`${L}
local held = call('GET', lock)
local function answer()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if token == '1' then return { 'held', left, '', '=' .. held } end
  if held:byte() == 46 then return reply('kept', left) end
  local fence = held:match('^t(%d+):$')
  if fence then return reply('shared', left, fence) end
  id = held:gsub('^%?', ''):sub(1, 23)
  local last, _, mark = read_record()
  return reply('held', left, #id == 23 and mark == '+' and last, held)
end
local found = answer()
-- A holder that polled may still have its place.
if KEYS[3] then
  found[5] = call('ZCOUNT', KEYS[3], '0', '1000000000000')
  if held and call('ZSCORE', KEYS[3], id .. ' ' .. held) then found[5] = found[5] - 1 end
end
return found`,Ye=`
local page = redis.call('SCAN', ARGV[1], 'MATCH', ARGV[2], 'COUNT', '100', 'TYPE', 'string')
local answer = { '=' .. page[1] }
for i, key in ipairs(page[2]) do answer[i + 1] = '=' .. key end
return answer`;var Qe=`
local line, who, record_ttl = KEYS[3], ARGV[4], ARGV[3]
local place = who .. ' ' .. token
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local last, entries, mark = read_record()

-- Removes members. The key goes with the last place.
local function leave(...)
  if call('ZREM', line, ...) > 0 and redis.pcall('ZCOUNT', line, '0', '1000000000000') == 0 then call('DEL', line) end
end

-- Returns when this waiter's places lapse, 0 if they have. No place lasts for more than 11 s: a longer one shows that t\
he
-- server's clock was set back.
local function lapse_of(listener)
  local lapses = tonumber(call('ZSCORE', line, listener) or 0)
  return lapses >= now + 1 and lapses < now + 12000 and lapses or 0
end

-- Returns the waiter at this position: its place, its channel (its id if it polls), its token, its id, when its place
-- lapses, and whether to remove it.
local function look(at)
  local member = call('ZRANGE', line, at, at)[1] or ''
  local listener, other = member:match('^(%S+) (.*)$')
  if not other then return end
  local lapses, other_id = lapse_of(listener), other:sub(1, 23)
  return member, listener, other, other_id, lapses, lapses == 0 or entries:find(other_id, 1, true)
end

-- Publishes the grant to a waiter. False if nobody is subscribed.
local function tell(listener, other_id, lapses, fence)
  if listener == other_id then return true end
  -- A message cannot be recalled, so let a server that refuses writes refuse this one.
  call('ZREM', line, '')
  local heard = redis.pcall('PUBLISH', listener, other_id .. ' ' .. fence)
  if lapses % 1 > 0 or (tonumber(heard) or 0) > 0 then return true end
  call('ZADD', line, ('%.1f'):format(lapses + 0.5), listener)
end

-- Hands the lock to the first waiter that can take it; with a turn only to those before that place. Returns the waiter'\
s
-- token. Looks at a limited number of places, as the line may be long.
-- With any, callers that poll come in order only if others wait, too. Otherwise the lock waits for whichever asks first\
.
local function hand_on(turn, any)
  local gone, first, kept = {}
  for at = 0, 199 do
    local member, listener, other, other_id, lapses, over = look(at)
    if not member or member == turn then break end
    if over then gone[#gone + 1] = member
    elseif any and listener == other_id and lapses % 1 > 0 then first, kept = first or other, kept or lapses
    elseif first then return hand_on(turn)
    elseif lapses % 1 ~= 0.5 then
      local fence, ahead = next_fence(last, time)
      if tell(listener, other_id, lapses, fence) then
        leave(member, other_id, unpack(gone))
        record_grant(other_id, entries, record_ttl, fence, ahead)
        call('SET', lock, '?' .. other, 'PX', math.floor(lapses - now))
        return other
      end
      last = fence
    end
  end
  leave('', unpack(gone))
  -- All keep their places, also the one that the lock key names.
  if first then call('SET', lock, '?' .. first, 'PX', math.floor(kept - now)) end
  return first
end

-- Makes the first waiter send a request, as the lock has changed.
local function wake()
  local _, listener, _, other_id = look(0)
  if other_id ~= listener then redis.pcall('PUBLISH', listener, other_id) end
end
`,un=`
if ARGV[5] == '' then return reply('busy', left or call('PTTL', lock), '', held) end
local number, lapsed, missed = call('ZSCORE', line, place), lapse_of(who), ''
-- A full server accepts writes that need memory after one that needs none.
local stands = call('PEXPIRE', line, '60000') == 1
if not number then
  -- A place that lapsed, or that Redis forgot, gets its old number again, before all later callers.
  number = tonumber(ARGV[6])
  if number then missed = '2'
  else
    local back = stands and call('ZREVRANGEBYSCORE', line, '1000000000000', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]
    if stands then call('ZREMRANGEBYSCORE', line, '1000000000001', ('%.0f'):format(now)) end
    number = math.max((back or 0) + 1, now - 1700000000000)
  end
end
local expects = ARGV[8]
if who ~= id and lapsed % 1 == 0.5 then expects, missed = 0.25, '1' end
local lapses = math.max(now + ARGV[5], math.floor(lapsed))
call('ZADD', line, number, place, ('%.2f'):format(lapses + expects), who)
if not stands then call('PEXPIRE', line, '60000') end
local before = call('ZRANK', line, place)
if before > 0 then
  if who == id and ARGV[7] ~= '1' then call('ZADD', line, ('%.1f'):format(lapses + 0.5), who) end
  left = before
elseif marks then redis.pcall('SET', marks, '1', 'NX', 'PX', '1500') end
local relayed = held:find('^[.?]') or held:find('^t[%w_-]+:')
local outcome = before > 0 and 'waiting' or relayed and 'next' or 'watch'
local answer = reply(outcome, left or call('PTTL', lock), missed, held)
if held:byte() == 63 then answer[4] = '=' .. held end
answer[5] = tonumber(number)
return answer`,ur=`
local function grant_at_once(token, ttl, ...)
  local text, id = redis.call('GET', KEYS[2]) or '', token:sub(1, 23)
  if text ~= '' and (text:byte(17) ~= 43 or text:find(id, 1, true)) then return end
  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, 16)) or 0) then return end
  if ... then redis.call('ZREM', KEYS[3], ...) end
  local entries = id .. text:sub(17, 184):gsub('%+', '.', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '+' .. entries, 'PX', ARGV[3])
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`,Se=`
${ur}
local held = redis.call('GET', KEYS[1])
local comes = ARGV[6] .. ARGV[7] == ''
local fence = not held and comes and grant_at_once(ARGV[1], ARGV[2])
if fence then return fence end
${L}
if held or comes then ${dn} end
${Qe}
if mark then
  leave(place, id)
  return reply('spent')
end
local polls = who == id and ARGV[7] == ''
if not held then
  local other = hand_on(place, polls)
  held = other and '?' .. other
end
-- Of the callers that poll, whichever sends the first request gets a lock that waits for them.
if not held or polls and held:byte() == 63 and call('ZSCORE', line, held:sub(2, 24)) then
  leave(place, id)
  local fence = record_grant(id, entries, record_ttl, next_fence(last, time))
  call('SET', lock, token, 'PX', ARGV[2])
  return reply('granted', ARGV[2], fence)
end
local left, marks = nil, KEYS[4]
${un}`,le=`
${ur}
local held, keeps = redis.call('GET', KEYS[1]), ARGV[2] ~= '0'
local ours = held == ARGV[1] or held == '?' .. ARGV[1]
if ours and not keeps then
  local first, second = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))
  if not first then return redis.call('DEL', KEYS[1]) end
  local who = ARGV[4] .. ' '
  local fence = first == who .. (ARGV[5] or '') and grant_at_once(ARGV[5], ARGV[6], first, who .. ARGV[1])
  if fence then
    if not (second or ''):find(' ', 1, true) then redis.call('DEL', KEYS[3]) end
    return fence
  end
end
${L}${Qe}
-- The lock waited for a caller that polls, and has no record of it: RELEASE adds one.
if ours and held ~= token and not mark then ours = not call('DEL', lock) end
local was_first = (keeps or not ours) and call('ZRANK', line, place) == 0
-- A first request whose reply was lost may have left a place.
leave(place, id)
if ours and not keeps then
  if hand_on(nil, true) then return 1 end
elseif ours or was_first then wake() end
${M}`;function C(n){return{mono:n.monotonic(),wall:n.now()}}var Mo=["next","watch","waiting"],Go=/^(0|[1-9]\d{0,15})$/;function Et(n){
let e=typeof n=="string"&&Go.test(n)?Number(n):n;return Number.isSafeInteger(e)&&e>=0?e:Number.NaN}function Uo(n){let e=Et(
n);return e===1?["freed",-1,"","="]:e>1e15?["granted",Number.MAX_SAFE_INTEGER,e,"="]:n}function Xe(n,e,t,r){let o=Array.
isArray(n)?n:Uo(n);if(Array.isArray(o)&&o.length===(r||Mo.includes(o[0])?5:4)){let[s,i,a,l,d=0]=o,c=i===-1||i==="-1"?-1:
Et(i),h=a===""?void 0:Et(a),f=Et(d),m=c>=-1&&h!==0&&!Number.isNaN(h)&&f>=0;if(e.includes(s)&&m&&`${l}`[0]==="=")return{outcome:s,
left:c,fence:h,label:l.slice(1),number:f,mono:t.mono,wall:t.wall}}throw G(n)}function G(n){return new Error(`not an answ\
er: ${Ue(`${JSON.stringify(n)}`).slice(0,80)}`)}var fr=`
local held = call('GET', lock)
local shares = held and held:match('^t(%d+):$')
local ends = tonumber(call('ZSCORE', holders, token))

local function ms(number) return ('%.0f'):format(number) end

-- A shared lock lives as long as its last holder.
local function keep()
  local last = math.ceil(call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2] or now)
  if shares and last > now then call('PEXPIRE', lock, ms(last - now)) end
  call('PEXPIRE', holders, ms(math.max(0, last - now) + 20000))
end
`,mr=`
local holders = KEYS[4]
${fr}
-- Usually nobody waits.
if call('PTTL', line) < 0 then
  look = function() end
  leave = look
end

-- Removes expired tokens: some callers never release, others never confirm.
local function forget() call('ZREMRANGEBYSCORE', holders, ms(20000 - now), ms(now - 20000)) end

local function inside() return call('ZCOUNT', holders, '(' .. ms(now), '+inf') end

local function limit_of(other)
  local limit = other:match('^t[%w_-]+:([%d*]+)')
  return limit == '*' and math.huge or tonumber(limit) or 0
end

-- Lets in the first waiters that share, as far as their limits allow; with a turn only those before that place. Up to 6\
4, as
-- each of them lets in more when it begins. True if no waiter is left that must go first.
local function admit(turn)
  local count, at = nil, 0
  for _ = 1, 64 do
    local member, listener, other, other_id, lapses, over = look(at)
    if not member or member == turn then return true end
    count = count or inside()
    if over or call('ZSCORE', holders, other) then leave(member, other_id)
    elseif count >= limit_of(other) then return
    elseif lapses % 1 ~= 0.5 and tell(listener, other_id, lapses, shares) then
      call('ZADD', holders, ms(math.floor(lapses)) .. '.5', other)
      leave(member, other_id)
      count = count + 1
    else at = at + 1 end
  end
end
`,ve=`${L}${Qe}${mr}
local ttl = ARGV[2]

local function enter(alone)
  if not ends or ends % 1 > 0 then
    forget()
    ends = now + ttl
    call('ZADD', holders, ms(ends), token)
  end
  leave(place, id)
  if alone and not look(0) then call('PEXPIRE', holders, ms(ttl + 20000))
  else
    admit()
    keep()
  end
  return reply('granted', ends - now, shares)
end

-- Opens a free name for holders that share. Holders that are still listed lost the lock, by a DEL or by force: marks up\
 to
-- a thousand of them, so that no late copy lets them in again, and removes the rest.
local function open(fence)
  local lost = call('ZREVRANGEBYSCORE', holders, '+inf', '(' .. ms(now), 'LIMIT', '0', '1000')
  for _, other in ipairs(lost) do call('ZADD', holders, ms(1 - now) .. '.75', other) end
  if #lost == 1000 then call('ZREMRANGEBYSCORE', holders, '(' .. ms(now), '+inf') end
  call('SET', lock, 't' .. fence .. ':', 'PX', ttl)
  shares, ends = fence, nil
  return enter(true)
end

-- A full server refuses a script whose first write may need memory.
if held == '?' .. token then
  call('PEXPIRE', lock, ttl)
  return open(mark == '+' and last or record_grant(id, entries, record_ttl, next_fence(last, time)))
end
if shares and ends and ends > now then return enter() end
if ends or mark then
  leave(place, id)
  return reply('spent')
end
if not held then
  local other = (ARGV[6] ~= '' or ARGV[7] ~= '') and hand_on(place)
  if not other then return open(record_grant(id, entries, record_ttl, next_fence(last, time))) end
  held = '?' .. other
end
local left, marks, limit = call('PTTL', lock), KEYS[5], limit_of(token)
if shares then
  if admit(place) and inside() < limit then return enter() end
  keep()
  -- The lock has room again when this holder's time ends.
  local full = inside() >= limit and call('ZRANGE', holders, ms(-limit), ms(-limit), 'WITHSCORES')
  if full then left = math.floor(full[2] - now) end
end
${un}`,Ae=`${L}
local holders = KEYS[2]
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
${fr}
local ttl, lives = tonumber(ARGV[2]), ends and ends > now
if not lives or not shares then return reply(held and (lives and 'forced' or 'busy') or 'gone') end
if ttl and ends < now + ttl then
  call('ZREM', holders, '')
  call('ZADD', holders, ms(now + ttl), token)
  keep()
end
return reply('held', ttl or math.floor(ends - now))`,Re=`${L}${Qe}${mr}
local lives = ends and ends > now
local frees = held == '?' .. token or shares and lives
local lost, keeps = not frees and ends and (lives or ends % 1 == 0.25), ARGV[2] ~= '0'
local was_first = call('ZRANK', line, place) == 0
forget()
leave(place, id)
call('ZADD', holders, lost and ms(1 - now) .. '.75' or ms(-now), token)
if frees and shares and keeps then call('ZADD', holders, ms(now + ARGV[2]), '.' .. token) end
if frees and not (shares and inside() > 0) then
  if not hand_on() then call('DEL', lock) end
  call('PEXPIRE', holders, '20000')
else
  if frees then admit() end
  if keeps or was_first then wake() end
  keep()
end
return reply(frees and 'freed' or ends and not lost and 'gone' or lost and held and 'forced' or 'unrecorded')`,Oe=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '1000')\

local answer = {}
for i = 1, #found, 2 do answer[#answer + 1] = ('=%.0f %s'):format(math.floor(found[i + 1] - now), found[i]) end
return answer`;var jo=["granted","busy","relayed","spent"],fn=["held","gone","forced","busy"],hr=["freed","granted","gone","forced","un\
recorded"],pr=["held","shared","kept","free"],Do=["granted","busy","gone"],Ze=({lock:n,record:e})=>[n,e,oe+n],xt=n=>[...Ze(
n),mt+n.lock],Le=class{transport;clock;#e=e=>Qn(e,this.transport.server);constructor(e,t){this.transport=e,this.clock=t}run(e,t,r,o,s,i){
let a=C(this.clock);return e(()=>this.transport.eval(t,o,s)).then(l=>Xe(l,r,a,i),this.#e)}takePlain({keys:e,token:t,settings:r},o){
let{mono:s,wall:i}=C(this.clock);return o(()=>this.transport.set(e.lock,t,{nx:!0,px:r.ttl})).then(a=>{if(a!==null){if(a!==
"OK")throw G(a);return{outcome:"granted",left:r.ttl,fence:void 0,label:"",mono:s,wall:i}}},this.#e)}async acquire(e,t){return e.
plain&&await this.takePlain(e,t)||this.take(e,e.settings.fence,e.askTime,t)}async take({keys:e,token:t,settings:r},o,s,i){
let a=[t,`${r.ttl}`,o?`${r.recordTtl}`:"",s?"1":""],l=await this.run(i,W,jo,[e.lock,e.record],a);if(l.outcome==="granted"&&
o!==!!l.fence)throw G([l.outcome]);return l}async extend({keys:e,token:t,fence:r},o,s){let i=(...l)=>this.run(s,ie,fn,[e.
lock,...l],[t,o?`${o}`:""]);if(r)return i(e.record);let a=await i();return a.outcome==="held"?a:i(e.record).catch(()=>a)}join({
keys:e,token:t,settings:r},o,s){let i=[t,`${r.ttl}`,`${r.recordTtl}`,`${o}`];return this.run(s,Te,fn,[e.lock,e.record],i)}extendShared({
keys:e,token:t},r,o){return this.run(o,Ae,fn,[e.lock,mt+e.lock],[t,r?`${r}`:""])}async release(e,t){let{transport:r}=this,
{keys:o,token:s,settings:i}=e,a=e.keepFor?.()??0;if(r.deleteIf&&!a&&!e.leaves)try{if(await t(()=>r.deleteIf?.(o.lock,s))===
1)return"freed"}catch{}let l=[s,`${a}`,i.fence?`${i.recordTtl}`:""];return(await this.releaseBy(M,e,[o.lock,o.record],l,
t)).outcome}releaseBy(e,t,r,o,s){let i=t.leaves?.(),a=()=>this.run(s,e,hr,r,o);if(!i)return a();let{value:l,ttl:d}=i,c=[
...r,Ve+t.keys.lock];return this.run(s,Z+e,hr,c,[...o,`${d}`,l]).catch(async h=>{let f=ot(h,l),{outage:m}=f;if(!m.refused||
m.passing)throw f;let u=await a();return i.refused?.(m),u})}query({keys:e},t){return this.find(e,t)}async find(e,t,r=!1){
let o=r?Ze(e):[e.lock,e.record],s=await this.run(t,fe,pr,o,[""],r);return r&&(s.waiting=s.number),s.outcome==="shared"&&
(s.holders=Ho(await t(()=>this.transport.eval(Oe,xt(e),[""])).catch(this.#e))),s}async force(e,t){return(await this.#t(e,
t))?.outcome??"free"}async#t({keys:e,token:t,settings:r},o){let{lock:s,record:i}=e,a=await this.run(o,fe,pr,[s,i],["1"]);
if(a.outcome==="free")return;let l=[t,`${r.ttl}`,`${r.recordTtl}`,a.label];return this.run(o,ae,Do,[s,i],l)}async steal(e,t){
let r=await this.#t(e,t)??await this.take(e,!0,!1,t),{outcome:o}=r,s=e.settings.fence?r.fence:void 0;return{...r,outcome:o===
"gone"?"busy":o,fence:s,left:o==="granted"?r.left:-1,inLine:!0,pause:0}}async*scan(e,t,r){let o=`${e.replace(/[\\*?[\]^-]/g,
"\\$&")}*`;for(let s of this.transport.nodes?.()??[this.transport]){let i="0";do{let a=await r(()=>Vo(s,e,[i,o]).catch(this.#e));
i=a.shift(),yield*a}while(i!=="0")}}};async function Vo(n,e,t){try{return gr(await n.eval(Ye,[],t))}catch(r){if(!Xn(r))throw r;
return n.eval(Ye,[e],t).then(gr,()=>{throw r})}}function gr(n){let e=t=>typeof t=="string"&&t[0]==="=";if(!Array.isArray(
n)||!n.length||!n.every(e))throw G(n);return n.map(t=>t.slice(1))}function Ho(n){return(Array.isArray(n)?n:[void 0]).map(
t=>{let[,r,o]=/^=(\d+) (.+)$/s.exec(`${t}`)??[];if(!o)throw G(n);return[o,Number(r)]})}var Tt=class{channel;together;subscribed=!1;#e;#t;#r;#n=new Map;#o=new Set;#i=new Map;#s;#a=!1;#l=-1/0;#c=!1;#u;constructor(e,t,r,o,s){
this.#e=e,this.#t=t,this.channel=r,this.together=o,this.#r=s}get counted(){return this.subscribed&&this.together&&!this.#a&&
!this.#e.nodes}get interval(){return this.subscribed&&this.#e.wakeups?.interval||1e3}line(e){return this.#i.get(e)}enter(e){
this.#n.set(e.id,e),this.#o.delete(e.id)&&e.wake()}stand(e,t,r){let o=this.#i.get(e)??{waiters:[],asked:r};this.#i.set(e,
o),o.asked=r,o.waiters.includes(t)||o.waiters.push(t),o.waiters.sort((s,i)=>s.number-i.number),this.#u?.cancel(),(!this.#s||
this.#a)&&r>=this.#l&&this.#f(e)}missed(){this.#a=this.subscribed}leave(e,t){this.#n.delete(t.id);let r=this.#i.get(e),o=r?.
waiters.indexOf(t)??-1;if(!r||o<0)return;r.waiters.splice(o,1);let[s]=r.waiters;s?this.#t.monotonic()>=r.asked+this.interval&&
s.wake():this.#i.delete(e),!this.#i.size&&(this.together?this.#u=this.#t.timer(3e4,()=>this.close()):this.close())}wake(e){
let t=this.#n.get(e);t?t.wake():this.#o.add(e);let[r]=this.#o;this.#o.size>100&&this.#o.delete(r)}close(){this.#u?.cancel(),
this.#d()}#d(e){this.#s?.(e),this.#s=void 0,this.subscribed=!1}#f(e){this.#a&&(this.#l=this.#t.monotonic()+1e4),this.#d(
this.#a),this.#a=!1;let t,r=i=>t?.(i);this.#s=r;let o=()=>{for(let{waiters:i}of this.#i.values())i[0]?.wake()},s=i=>{let[
,a]=/^(t[\w-]{22})( [1-9]\d*)?$/.exec(i)??[];a?this.wake(a):i||o()};this.#e.wakeups?.listen(this.channel,s,e).then(i=>{if(t=
i,this.#s!==r)return i();this.subscribed=!0,this.#c=!1,this.#r(),o()},i=>{this.#s===r&&(this.#s=void 0,this.#c&&(this.#l=
this.#t.monotonic()+1e4),this.#c=!0,this.#r(i))})}};var St=class{#e;#t;last=0;constructor(e){this.#e=e}after(e,t){this.#t??=e;let r=t-this.#e.began,o=this.#t>e?r/(this.#t-e):
Math.max(50,r),s=e&&this.#e.settings.fair?5e3:this.#e.pause();return this.last=Math.min(e?.7*e*o:o/4,s),this.last}};var hn=2*1e3+1e3,vt=class{token;id;who;listener;number=0;asked=!1;last;next=!1;failed=!1;keptAt=0;woken=!1;granted;#e;#t;#r=!1;#n=1e3;#o=0;#i=1/0;constructor(e,t){
this.#e=e,this.#t=new St(e),this.token=e.token,this.id=e.token.slice(0,23),this.listener=t,this.who=t?.channel??this.id,
t?.enter(this)}get ttl(){let{limit:e,ttl:t}=this.#e.settings;return e===1?t:void 0}nextTtl(){return this.listener?hn:(this.#n=
Math.ceil(Math.min(5e3,Math.max(1e3,2*this.#t.last))),2*this.#n+1e3)}placed(e,t,r){this.#e.longestPause=1e3,this.next=e!==
"waiting",this.#r=e!=="watch";let o=!this.#r||!this.listener?.subscribed,s=this.listener?.interval??this.#n,i=o?this.#t.
after(this.next?0:t,r):s;this.#o=r+Math.min(i,this.#s?1/0:s),this.#i=this.next&&t>=0?r+t+1:1/0}get#s(){return this.next&&
!this.listener&&!this.#e.settings.fair}isKept(e){return this.#s&&!!this.ttl&&e<this.keptAt+this.#n}pause(e){if(!this.number||
this.woken)return 0;let{listener:t}=this,r=t?.subscribed&&t.line(this.#e.keys.lock)?.waiters[0];return r&&r!==this?t.interval:
Math.min(this.#o,this.#i)-e}isOverlooked(e){return this.#r&&!this.woken&&e<this.#i}wake(e){this.woken=!0,this.granted??=
e,this.#e.wake()}};var At=1e3,Wo=2,qo=["granted","spent","busy","next","watch","waiting"],Rt=class extends Le{#e;#t=new Map;#r;#n=-1/0;#o;#i=0;#s="";#a=!1;constructor(e,t,r,o){
super(e,t),this.#e=r,this.#r=o}get#l(){return this.clock.monotonic()>=this.#n}get relays(){return this.#l&&!!this.transport.
wakeups}#c(e){let{transport:t}=this;if(this.#o)return this.#o;this.#s||=`holdfast:${btoa(String.fromCharCode(...this.clock.
randomBytes(15)))}`;let{sharesProcess:r}=t,o=r?this.#s:`${this.#s}.${++this.#i}`,s=a=>this.#u(e,a),i=new Tt(t,this.#e,o,
!!r,s);return r&&(this.#o=i),i}#u({keys:{name:e},settings:{owner:t},began:r},o){if(o&&!this.#a){let s=this.clock.monotonic()-
r,i={...R(o),server:this.transport.server},a=N(e,"wake the callers that wait for",i);this.#r?.({type:"failed",name:e,ms:s,
attempts:1,owner:t,during:"acquire",error:a})}this.#a=!!o}acquire(e,t){let r=this.#g(e);if(r)return this.#f(e,r,t);let{fair:o,
limit:s,steal:i}=e.settings;if(i)return this.steal(e,t);let a=this.relays&&o!==!1;if(!o&&(!a||!e.waits))return this.#h(e,
t);let l=a?this.#c(e):void 0;return!o&&e.plain&&s===1?this.takePlain(e,t).then(d=>d??this.#d(e,l,t)):this.#d(e,l,t)}#d(e,t,r){
return this.#w(e,t?.together?void 0:this.#m(e,t),r)}async#f(e,t,r){if(t.granted)return this.#p(e,t.granted,!0);let o=this.
clock.monotonic(),s=t.pause(o);return s>0&&t.listener?.subscribed?{...t.last,pause:s}:t.isKept(o)?this.#y(e,t,r):this.#w(
e,t,r)}#g(e){let t=this.#t.size?this.#t.get(e):void 0;if(t?.token===e.token)return t;this.leave(e)}#m(e,t){let r=new vt(
e,t);return this.#t.set(e,r),r}async#h(e,t){let r=e.settings.limit>1,o=await(r?this.#w(e,void 0,t,!1):super.acquire(e,t)),
s=this.clock.monotonic();return o.outcome===(r?"busy":"relayed")&&e.waits&&this.#l&&s-e.began>=At&&this.#m(e,void 0),o}async#y(e,t,r){
let o=await this.take(e,!0,!0,r),{outcome:s,left:i}=o;if(s==="granted")return this.#p(e,o,!0);if(s==="spent")return this.
leave(e),o;let a=this.clock.monotonic();return t.placed(s==="relayed"?"next":"watch",i,a),{...o,pause:t.pause(a)}}#p(e,t,r){
return e.settings.fence||(t.fence=void 0),t.inLine=r,this.leave(e),t}async#w(e,t,r,o=e.waits){let{keys:s,settings:i,token:a}=e,
l=i.limit>1,{lock:d}=s,c=t?t.listener:this.#o,h=t?.woken,f=[a,`${i.ttl}`,`${i.recordTtl}`,t?.who??c?.channel??a.slice(0,
23),o?`${t?.nextTtl()??hn}`:"",`${e.number??""}`,i.fair?"1":"",c?.counted??i.fair?"0":"0.25"],m=(l?xt:Ze)(s);t?.next&&m.
push(He+d);let u;t&&(t.asked||=o,t.woken=!1);try{u=await this.run(r,l?ve:Se,qo,m,f)}catch(x){if(t&&(t.woken||=!!h,t.failed=
!0),!i.fair&&!l&&st(x)){let E=await this.take(e,i.fence,e.askTime,r);return this.#n=this.clock.monotonic()+At,E.outcome===
"granted"?this.#p(e,E,!!e.number):E}throw!t&&o&&(this.#m(e,c).asked=!0),x}let{outcome:p,left:g,mono:y}=u,w=c?.line(d)?.waiters.
find(x=>x!==t);if(p==="granted"){if(!u.fence)throw G([p]);return h||(t?.isOverlooked(y)&&c?.missed(),w?.wake()),this.#p(
e,u,!!e.number)}if(p==="spent"&&this.leave(e),p==="busy"||p==="spent")return u;let b=this.clock.monotonic(),k=t??this.#m(
e,c);if(k.asked=!0,k.number=e.number=u.number,k.last={...u,outcome:"busy",left:-1,fence:void 0,label:this.#b(u.label)},(u.
fence||k.failed)&&c?.missed(),c?.stand(d,k,y),k.placed(p,g,b),u.fence===Wo)for(let x of c?.line(d)?.waiters??[])x!==k&&x.
wake();else w&&(k.failed||k.next&&w.number<k.number)&&w.wake();return k.failed=!1,k.keptAt=y,{...k.last,pause:k.pause(b)}}#b(e){
let[,t,r=""]=/^\?(t[\w-]{22}):?[\d*]* ?(.*)$/s.exec(e)??[];return t?(this.#o?.wake(t),r):e}leave(e){let t=this.#t.size?this.#t.
get(e):void 0;if(t)return this.#t.delete(e),t.listener?.leave(e.keys.lock,t),t.asked?t.who:void 0}extend(e,t,r){return De(
e.token)>1?this.extendShared(e,t,r):super.extend(e,t,r)}release(e,t){let{keys:r,token:o,settings:s,who:i}=e,a=i||e.inLine||
s.fair||o[23]===":",l=De(o)>1;if(!l&&(!this.#l||!a))return super.release(e,t);let{lock:d}=r,c=[o,`${e.keepFor?.()??0}`,`${s.
recordTtl}`,i??this.#o?.channel??o.slice(0,23)],h=this.#o?.line(d)?.waiters[0];h?.ttl&&c.push(h.token,`${h.ttl}`);let f=(l?
xt:Ze)(r);return this.releaseBy(l?Re:le,e,f,c,t).then(async m=>{let{outcome:u}=m;if(u==="granted"){h?.wake(m);for(let p=0;p<
8;p++)await void 0}return u==="unrecorded"&&!s.fence&&!l?"gone":u},m=>{if(l||!(st(m)||Zt(m)))throw m;return Zt(m)||(this.#n=
this.clock.monotonic()+At),super.release(e,t)})}async query(e,t){try{if(this.#l)return await this.find(e.keys,t,!0)}catch(r){
if(!st(r))throw r;this.#n=this.clock.monotonic()+At}return super.query(e,t)}close(){this.#o?.close()}};var Ko={defineCommand:"ioredis",sendCommand:"node-redis",customCommand:"command",send:"command"};function Ot(n){let e=r=>typeof Object(
n)[r]=="function",t=Object.entries(Ko).find(([r])=>e(r));if(t)throw new v(`This is a raw client: wrap it in the adapter \
from "holdfast/${t[1]}".`);if(!e("set")||!e("eval"))throw new v("This is not a transport. Use an adapter, such as holdfa\
st/upstash.");return n}var Lt=class{names;keys;settings;#e;#t;#r;stopped;#n;constructor(e,t){this.names=e.map(({name:r})=>r),this.#e=t;for(let r of t)
r.stopped=()=>{this.#r??=r,this.drop(),this.stopped?.()};this.#t=t.find(r=>r.keys===e[0]),this.keys=this.#t.keys,this.settings=
this.#t.settings}get token(){return this.#t.token}get fence(){return this.#t.fence}get owner(){return this.#t.owner}get inLine(){
return this.#t.inLine}get ttl(){return this.#t.ttl}left(){return Math.min(...this.#e.map(e=>e.left()))}expiresAt(){return Math.
min(...this.#e.map(e=>e.expiresAt()))}keepFor(){return Math.max(...this.#e.map(e=>e.keepFor()))}usable(){return this.#e.
every(e=>e.usable())}drop(){for(let e of this.#e)e.drop()}stop(e){for(let t of this.#e)t.stop(e)}async#o(e){let t=this.#e.
map(e);return await Promise.allSettled(t),Promise.all(t)}async refresh(e,t){return(await this.#o(o=>o.refresh(e,t))).every(
Boolean)&&this.left()>0}async extend(e){if(await this.#o(t=>t.extend(e)).catch(t=>{throw this.#r?this.lossError():t}),!this.
left())throw this.lossError();return this.expiresAt()}async release(){return(await this.#o(t=>t.release())).every(Boolean)}async conclude(){
return(await this.#o(t=>t.conclude())).find(Boolean)}lossError(){return(this.#r??this.#t).lossError()}signal(){if(this.#n)
return this.#n.signal;let e=new AbortController;this.#n=e;for(let t of this.#e){let r=t.signal(),o=()=>e.abort(r.reason);
r.aborted?o():r.addEventListener("abort",o)}return e.signal}};var Bo=(n,e)=>n.lock<e.lock?-1:1,pn=n=>Promise.all(n.map(e=>e.conclude()));async function yr(n,e,t,r){let{clock:o}=n,s=o.
monotonic()+t.wait,i=[...e].sort(Bo);for(;;){let a=[];try{for(let c of i){if(n.closing)throw Q();let h=Math.max(0,s-o.monotonic()),
f=new se(n,c,{...t,wait:h,minHold:0,maxHold:1/0,fence:!0,renew:!0},r),m=await f.run();if(!m){await pn(a);return}a.push(be(
n,f,m))}let l=await Yo(n,a,t);if(l)return new Lt(e,l);let d=a.find(c=>!c.left());if(r||o.monotonic()>=s)throw(d??a[0]).lossError();
await pn(a)}catch(l){throw ue(t.waitUntil,pn(a)),l}}}async function Yo(n,e,t){let{clock:r}=n,o=n.store,{commandTimeout:s}=t,
i=Math.max(...e.map(u=>u.fence)),a=r.monotonic(),l=a+s,d=e.map(()=>new P),c=Promise.all(d.map((u,p)=>{let g=e[p];return j(
{clock:r,name:g.keys.name,commandTimeout:s,until:l,scope:u},"grant",y=>o.join(g,i,y))})),h=()=>{for(let u of d)u.stop("g\
iven up")},f={until:l,over:()=>c,end:h};n.waits.add(f,a);let m=await c.catch(u=>{throw n.closing?Q():u}).finally(()=>{n.
waits.delete(f),h()});for(let[u,p]of e.entries())p.prolong(m[u]);if(!(m.some(({outcome:u})=>u!=="held")||e.some(u=>u.left()<=
ke(t.ttl))))return e.map(u=>{let p=u.left();u.stop("handed over");let g={token:u.token,fence:t.fence?i:void 0,inLine:u.inLine},
y=new X(n,u.keys,t,g,r.monotonic());return y.prolong({...C(r),left:t.ttl},p),y})}function Qo(n,e){let t=Ke(e,["prefix","clock","onEvent"]),{clock:r=Bn,onEvent:o}=t,s=Jn(r),i={tokens:new dt(r),clock:r,background:s,
emit:o&&Zo(o),waits:new xe,holds:new xe,cleanUps:new xe,closing:void 0},a=Xo(n)?n.open(i):new Rt(Ot(n),r,s,i.emit);return wr(
Object.assign(i,{store:a}),t)}function Xo(n){return!!Object(n).majority}function Zo(n){return async e=>{try{await n(e)}catch{}}}
function wr(n,e){let{prefix:t="lock:"}=e,{store:r}=n,o=yt(e,!0),s=yt(e,!1);function i(f,m,u){if(n.closing)throw Q();let g=f===
void 0?m?o:s:yt({...e,...Ke(f,u)},m);return r.check?.(g),g}let a=f=>rr(t,f);function l(f,m,u){let p=Array.isArray(f)?d(f,
m):a(f);if(Array.isArray(p))return yr(n,p,m,u);let g=new se(n,p,m,u);return g.run().then(y=>y&&be(n,g,y))}function d(f,{
limit:m}){let u=[...new Set(f)].map(a),[p]=u;if(!p)throw new v("The list of names is empty.");if(u.length===1)return p;if(m>
1)throw new v('limit and mode: "shared" work with one name only.');if(!r.join)throw new v("A quorum cannot hold several \
names as one lock. Use one server.");return u}async function c(f,m,u,p){typeof u!="function"&&A("callback",u,"a function"),
p!==void 0&&A("What follows the callback",p,"nothing: request(name, options, callback)");let g=i(m,!0,["ifAvailable"]),y=await l(
f,g,g.ifAvailable);if(!y)return u(null);let w;try{w=await u(Be(y))}catch(k){throw await y.conclude(),k}let b=await y.conclude();
if(b)throw ne(y.keys.name,b,w);return w}let h={[je]:()=>({context:n,settingsFor:i,keysFor:a}),request:(f,m,u)=>typeof m==
"function"?c(f,void 0,m,u):c(f,m,u),async acquire(f,m){return kt(await l(f,i(m,!1),!1))},async tryAcquire(f,m){let u=await l(
f,i(m,!1),!0);return u?kt(u):null},query:async f=>cn(n,i(void 0,!1),a(f)),async*list(){yield*lr(n,i(void 0,!1),t)},restore(f,m){
Ke(m);let{name:u,token:p,fence:g,ttl:y,minHold:w,fair:b}=Object(f),k=typeof y=="number"?`${y}ms`:y??m?.ttl,x=$("maxHold",
m?.maxHold??e.maxHold??9e5,0,1/0),E=i({...m,ttl:k,maxHold:Math.max(x,k===void 0?0:qe(k)),minHold:w??m?.minHold,fair:b||m?.
fair},!1),S=a(u);if(typeof p!="string"&&A("token",p,"the token of a lease"),!er(p))throw new v("The token is not one of \
holdfast: pass what handOver() returned.");return g!==void 0&&!(Number.isSafeInteger(g)&&g>0)&&A("fence",g,"a positive i\
nteger"),kt(new X(n,S,E,{token:p,fence:g,inLine:!!b},n.clock.monotonic()))},forceRelease:async f=>cr(n,i(void 0,!1),a(f)),
wrap(f,m){typeof f!="function"&&A("What wrap is to call",f,"a function, before the options");let{name:u,...p}=Object(m);
if(i(p,!0,["ifAvailable"]),typeof u!="function")for(let g of Array.isArray(u)?u:[u])a(g);return async function(...g){let y=typeof u==
"function"?u(...g):u;return c(y,p,w=>w?f.apply(this,g):void 0)}},withOptions:f=>wr(n,{...e,...Ke(f)}),async close(f){let m=$(
"grace",f?.grace??0,0,1/0);return n.closing??=sr(n,m,s.commandTimeout),n.closing},[Symbol.asyncDispose]:()=>h.close()};return h}var kr='Instead of a mock take memory() from "holdfast/memory".',br="the client has a keyPrefix. Use a client without on\
e, and the option prefix of createLocks.";function gn(n,e){return Object.assign(new Error(n),{definitive:!0,hint:e})}function yn(){
return gn("the client is not connected","Call its connect(), or use another client if this one was closed")}function Er(){
return gn("the cluster is not connected yet","Wait for its connect(), or for its event ready")}function wn(n){let{message:e}=Object(
n);return/the client is closed/i.test(e)?yn():/in subscriber mode|SUBSCRIBE .* allowed in this context/.test(e)?gn("the \
client is subscribed to messages","Subscribe with a client of its own"):n}var xr=new Map;async function Jo(n){let e=await globalThis.crypto?.subtle?.digest("SHA-1",new TextEncoder().encode(n)),t=e?
Array.from(new Uint8Array(e),r=>r.toString(16).padStart(2,"0")).join(""):"";return xr.set(n,t),t}function kn(n){return{set:(e,t,{
px:r})=>n(["SET",e,t,"NX","PX",String(r)],e).catch(o=>{throw wn(o)}),async eval(e,t,r){let o=[String(t.length),...t,...r],
s=xr.get(e)??await Jo(e);if(s)try{return await n(["EVALSHA",s,...o],t[0])}catch(i){if(!/^NOSCRIPT/.test(i?.message??""))
throw wn(i)}return n(["EVAL",e,...o],t[0])}}}var zo="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', \
KEYS[1]) or 0";function Tr(n){return{...n,deleteIf:async(e,t)=>Number(await n.eval(zo,[e],[t]))}}function Sr(n){return n.
length?n:[kn(()=>Promise.reject(Er()))]}var es=[[/^(NOAUTH|WRONGPASS)/,"Messages take a new connection, and Redis no longer accepts this client's password: make\
 the client again with the new one"],[/^NOPERM/,"Allow this user +publish +subscribe +unsubscribe &holdfast:*"],[/max .*(clients|connections)/,
"Close connections, or raise maxclients"],[/$/,"Check that Redis accepts another connection from here: its maxclients, i\
ts address, a firewall"]];function bn(n){return/^[A-Z]+ /.test(Ar(n))}function vr(n,e){let r=(bn(n)?[n]:[n,e]).map(Ar).filter(
Boolean).join(", ").replace(/\.$/,""),o=es.find(([s])=>s.test(r))?.[1];return Object.assign(new Error(`${r}: no messages\
 come, so waiting callers poll`),{hint:o})}function Ar(n){let{message:e,code:t}=Object(n);return`${e||t||""}`}var Rr=5e3,Or=new WeakMap;function Pr(n,e){let t=Or.get(n)??ts(e);return Or.set(n,t),t}function ts(n){let e=new Map,t,r,
o=0,s;async function i(){r=void 0;function f(u){if(t!==m)return;s=u??s,d();for(let g of e.values())bn(u)&&g.confirmation.
settle(u),g.confirmation.settled&&(g.confirmation=Lr());if(!e.size)return;let p=Math.min(50*2**o++,2e3)*(1-Math.random()/
2);r=xn(setTimeout(i,p))}let m={subscriber:void 0,open:!1,ended:f};t=m;try{if(m.subscriber=n({message:l,ended:f}),await En(
m.subscriber.opened),m.open=t===m,m.open)for(let u of e.keys())a(m,u)}catch(u){f(u)}}async function a(f,m){let u=e.get(m);
try{if(await En(f.subscriber.subscribe(m)),f!==t)return;o=0,s=void 0,u.confirmation.settle()}catch(p){f.ended(p)}}function l(f,m){
let{listeners:u}=e.get(f)??{};for(let p of[...u??[]])u?.has(p)&&p(m)}function d(){clearTimeout(r),r=void 0;let{subscriber:f}=t??
{};t=void 0,f?.close()}function c(f,m){e.get(f)===m&&(e.delete(f),e.size?t?.open&&t.subscriber.unsubscribe(f).catch(()=>{}):
d())}function h(f){let m={listeners:new Set,confirmation:Lr()};return e.set(f,m),t?.open?a(t,f):!t&&!r&&(o=0,s=void 0,i()),
m}return{async listen(f,m){let u=e.get(f)??h(f),p=w=>m(w);u.listeners.add(p);let g=()=>{u.listeners.delete(p)&&!u.listeners.
size&&c(f,u)};try{await En(u.confirmation.promise)}catch(w){throw g(),vr(w,s)}let y=t;return w=>{g(),w&&y===t&&y?.ended(
void 0)}}}}function Lr(){let n=()=>{},e=new Promise((r,o)=>{n=s=>s===void 0?r():o(s)});e.catch(()=>{});let t={settled:!1,
promise:e,settle(r){t.settled=!0,n(r)}};return t}function En(n){let e,t=new Promise((r,o)=>{let s=()=>o(new Error(`no an\
swer within ${Rr} ms`));e=xn(setTimeout(()=>{e=xn(setTimeout(s))},Rr))});return Promise.race([n,t]).finally(()=>clearTimeout(
e))}function xn(n){return n.unref?.(),n}function $l(n,e={}){let{wakeups:t=!0}=e;if(typeof n?.call!="function")throw new TypeError(`ioredis() takes an ioredis Re\
dis or Cluster. ${kr}`);if(n.options?.keyPrefix)throw new TypeError(`ioredis(): ${br}`);let r={...Tr(Cr(n)),sharesProcess:!0};
return"nodes"in n&&(r.nodes=()=>Sr(n.nodes("master").map(Cr))),t&&n.duplicate&&(r.wakeups=Pr(n,o=>is(n,o))),r}var ns={SET:"\
set",EVAL:"eval",EVALSHA:"evalsha"};function Cr(n){let e=rs(n);return kn(t=>{if(n.status==="end")return Promise.reject(yn());
t[0]=ns[t[0]],e();let r=t;return"nodes"in n&&n.options?.enableAutoPipelining?os(n,r):n.call(...r)})}function rs(n){let e=0,
t,r=()=>{e=0,t?.uncork(),t=void 0};return()=>{++e===1?Promise.resolve().then(r):e===2&&(t=n.stream,t?.cork())}}async function os(n,e){
let t=n.pipeline();t.call(...e);let r=await t.exec(),[o,s]=r?.[0]??[new Error("the cluster did not answer")];if(o)throw o;
return s}var ss={lazyConnect:!0,retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,
enableAutoPipelining:!1,commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0,disableClientInfo:!0,
failoverDetector:!1};function is(n,{message:e,ended:t}){let r="nodes"in n?n.nodes("master"):[n],o=r[Math.floor(Math.random()*
r.length)];if(!o)throw new Error("the cluster has no node yet");let s=o.duplicate(ss),i=()=>s.stream?.unref?.();s.on("co\
nnect",i),s.on("message",e),s.on("error",t),s.on("end",()=>t(new Error("the connection was closed")));let a=s.connect();
return setTimeout(i),{opened:a,subscribe:l=>s.subscribe(l),unsubscribe:l=>s.unsubscribe(l),close:()=>s.disconnect()}}function Ir(){return"cache"in(globalThis.Request?.prototype??{})?{cache:"no-store"}:{}}var as=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;function ls(n){let{url:e,token:t,allowHttp:r,timeout:o=1}=Object(
n),s=(l,d)=>{if(!l)throw new TypeError(`upstash(): ${d}.`)};s(n,"pass { url, token }, or a client of @upstash/redis"),s(
/^https?:\/\/[^\s@]+$/.test(e),"url is not an https address; it is UPSTASH_REDIS_REST_URL, or Vercel's KV_REST_API_URL");
let i=/^https/.test(e)||r||as.test(e);s(i,"http: shows the token: use https:, or allowHttp");let a=typeof t=="string"&&/^[!#-&(-~]+$/.
test(t);s(a,"token is empty, or has quotes or spaces; it is UPSTASH_REDIS_REST_TOKEN, or Vercel's KV_REST_API_TOKEN"),s(
o>=1,"timeout is not in milliseconds, from 1 up")}function Nr(n){ls(n);let{url:e,token:t,timeout:r=5e3}=n;return async o=>{
let s=n.fetch??fetch,i=new AbortController,a=setTimeout(()=>i.abort(),Math.min(r,2**31-1));try{let l=await s(e,{method:"\
POST",headers:{authorization:`Bearer ${t}`,"content-type":"application/json"},body:JSON.stringify(o),redirect:"manual",signal:i.
signal,...Ir()});return cs(l.status,await l.text())}catch(l){throw i.signal.aborted?new Error(`no answer within ${r} ms`):
l}finally{clearTimeout(a)}}}function cs(n,e){let t={};try{t=Object(JSON.parse(e))}catch{}let{result:r,error:o}=t;if(n===
200&&r!==void 0)return r;let s=n===400&&o?`${o}`:`HTTP ${n}: ${o??"no answer of Upstash's"}`;throw Object.assign(new Error(
s),{definitive:!!o&&n>400&&n<500})}var ds="#!lua flags=allow-key-locking",us=/shebang|unexpected symbol near '#'/i,fs=[["UPSTASH_REDIS_REST_URL","KV_REST_A\
PI_URL"],["UPSTASH_REDIS_REST_TOKEN","KV_REST_API_TOKEN"]],ms=["sendCommand","customCommand","send"],hs=Object.assign(n=>{
let e=n;if(typeof e?.eval=="function"&&typeof e.set=="function"){if(ms.some(t=>t in e))throw new TypeError("upstash(): t\
his is not a client of @upstash/redis.");return _r(e)}return ps(n)},{fromEnv:n=>{if(!n)throw new TypeError("upstash.from\
Env(): pass a Worker's env, or the environment of Node's process.");let e=n,[t,r]=fs.map(([o,s])=>{let i=e[o]||e[s];if(!i)
throw new TypeError(`upstash.fromEnv(): neither ${o} nor ${s} is in the environment.`);return i});return hs({url:t,token:r})}});
function ps(n){let e=Nr(n),t=!0;return{...n.subscribe&&{wakeups:n.subscribe(n)},..._r({set:(r,o,{px:s})=>e(["SET",r,o,"N\
X","PX",String(s)]),eval:(r,o,s)=>e(["EVAL",r,String(o.length),...o,...s])}),async deleteIf(r,o){if(!t)return 0;try{return await e(
["DELEX",r,"IFEQ",o])}catch(s){throw/unknown command|not available/i.test(s.message)&&(t=!1),s}}}}function _r(n){let e=!0;
return{set:(t,r,o)=>n.set(t,r,o),async eval(t,r,o){if(e&&r.length)try{return await n.eval(ds+t,r,o)}catch(s){if(!us.test(
s.message))throw s;e=!1}return n.eval(t,r,o)}}}function J({parts:n,majority:e},t){let r=t.flatMap(({failure:i},a)=>i?[{...i,position:a}]:[]),o=r.filter(({passing:i})=>!i),
s=r.map(({text:i,position:a})=>`[${a}] ${i}`).join("; ");return{outage:{text:`${r.length} of ${n.length} stores failed: ${s}`,
hint:(o[0]??r[0])?.hint??"",refused:!1,passing:o.length<=n.length-e,errors:r.map(({text:i,position:a})=>Object.assign(new Error(
i),{position:a})),givesBack:!0,steering:r.find(({steering:i})=>i)?.steering}}}function z(n,e){return n.map(({left:r})=>r).
sort((r,o)=>o-r||0)[e-1]??0}function Pe(n){let e=new Map;for(let o of n)e.set(o,(e.get(o)??0)+1);let[[t,r]=[void 0,0]]=[
...e].sort(([,o],[,s])=>s-o);return{value:t,count:r}}async function me(n){try{return{answer:await n()}}catch(e){return{failure:R(e)}}}var gs=10;function he(n,e,t=1/0){let r=n.
monotonic()+t-Math.min(gs,t/10),o,s,i=!1;return{async decide(a,l){try{return await new Promise((d,c)=>{if(s=()=>c(new Error(
"given up")),i)return s();let h=a.map(()=>({})),f=a.length,m=()=>{try{let g=l(h,f);if(g==null)return;d(g)}catch(g){c(g)}
f=0},u=Math.max(0,Math.min(e,r-n.monotonic()));o=en(n,u,()=>{let g=R(`no answer within ${Math.round(u)} ms`);for(let[y,w]of h.
entries())!w.answer&&!w.failure&&(h[y]={failure:g});f=0,m()});let p=g=>y=>{f&&(h[g]=y,f--,m())};a.forEach((g,y)=>{g.then(
p(y))})})}finally{o?.cancel(),s=void 0}},end(){i=!0,s?.()}}}async function q(n,e,t,r,o){let s;try{return await t(async i=>{
s=he(n.clock,n.limitOf(e),i);let a=n.parts.map((l,d)=>me(()=>r(l,d)));return s.decide(a,(l,d)=>{let c=o(l,d);if(!c&&!d)throw J(
n,l);return c&&{verdict:c,votes:a,seen:l}})})}finally{s?.end()}}var $r=`
local function acquire() ${W}
end
local answer = acquire()
local info = answer[1] == 'granted' and ARGV[5] == '1' and redis.pcall('INFO', 'server')
if type(info) == 'string' then
  local function after(what)
    local _, at = info:find(what, 1, true)
    return at and info:match('^%-?%w+', at + 1) or ''
  end
  answer[4] = '=' .. after('run_id:') .. ' ' .. after('uptime_in_seconds:')
end
return answer`,Mr=`
local function extend() ${ie}
end
local answer = extend()
if answer[1] == 'gone' then
  local time = redis.call('TIME')
  answer[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return answer`,Tn=`${L}
local ttl, record_ttl, agreed, last_time = ARGV[2], ARGV[3], tonumber(ARGV[4]), tonumber(ARGV[5])
local held, time = call('GET', lock), call('TIME')
local now = time[1] * 1000000 + time[2]
local last, entries, mark
if record_ttl ~= '' then last, entries, mark = read_record() end
if not held and ttl ~= '' and mark ~= ',' and mark ~= '!' and now <= last_time then
  call('SET', lock, token, 'PX', ttl)
  held = token
end
if held ~= token then return reply('gone') end
if record_ttl ~= '' then
  local counter = tonumber(last) or 0
  if mark ~= '+' or counter < agreed then
    local fence = math.max(agreed, counter)
    local at = mark and entries:find(id, 1, true)
    if at then entries = entries:sub(1, at - 2) .. entries:sub(at + 23) end
    last = ('%.0f'):format(fence)
    local text = last .. '+' .. id .. entries:gsub('%+', '.'):sub(1, 168)
    call('SET', record, text, 'PX', math.max(0, math.ceil((fence - now) / 1000)) + record_ttl)
  end
end
return reply('held', call('PTTL', lock), last)`,Gr=`
local function release() ${M}
end
local answer = release()
if ARGV[3] ~= '' and answer[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(ARGV[1]:sub(1, 23), 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '+' or mark == '.' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. ',' .. text:sub(at), 'KEEPTTL')
  end
end
return answer`,Ur=`${L}
local held = call('GET', lock)
if not held then return reply('free') end
id = held:sub(1, 23)
local last, _, mark = read_record()
return { 'held', call('PTTL', lock), #id == 23 and mark == '+' and last or '', '=' .. held }`;var ys=1e3;function Sn(n){if(n.size<=ys)return;let[e]=n.keys();n.delete(e)}var ws=n=>n(1/0),vn=({fence:n,recordTtl:e})=>n?
`${e}`:"",Pt=class{transport;clock;isReported=!1;#e;#t;#r=new Set;#n=new Set;#o=new Map;#i=new Map;#s;#a=0;#l=-1/0;constructor(e,t){
this.transport=e,this.clock=t.clock,this.#e=t,this.#t=new Le(e,t.clock)}#c(e,t,{keys:r},...o){return this.#t.run(ws,e,t,
[r.lock,r.record],o.map(String))}#u(e,t){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.monotonic(),i=(this.
transport.nodes?.()??[]).length>1;this.#s!==void 0&&this.#s!==r&&!i&&(this.#l=this.#a),this.#s=r,this.#a=s;let a=Math.max(
0,Math.min((Number(o)-1)*1e3,s-this.#l));return a>=t?void 0:{text:`it has been running for ${Math.round(a/1e3)} s, and m\
ay have forgotten a lock`,hint:`It counts after ${t} ms, the maxTtl`,refused:!1,passing:!0}}async vote(e,t,r){let{token:o,
settings:s}=e,i={spent:!1};this.#i.set(o,i),Sn(this.#i);try{let a=await this.#c($r,["granted","busy","relayed","spent"],
e,o,s.ttl,vn(s),t?1:"",r?1:"");if(a.outcome==="relayed")return{answer:{...a,outcome:"busy"}};if(a.outcome!=="granted")return{
answer:a};if(i.spent&&!this.#e.closing&&D(this.#e,e,[this]),s.fence!==!!a.fence)throw G([a.outcome]);let l=this.#u(a.label,
r);return l?{answer:a,failure:l}:{answer:a}}catch(a){return{failure:R(a)}}finally{this.#i.get(o)===i&&this.#i.delete(o)}}extend(e,t){
return this.#c(Mr,["held","gone","forced","busy"],e,e.token,t??"")}raise(e,t){let{token:r,settings:o}=e;return this.#c(Tn,
["held","gone"],e,r,"",o.recordTtl,t,"")}async repair(e,t,r,o){let{token:s,settings:i,fence:a=0}=e,{background:l,cleanUps:d,
closing:c}=this.#e;if(this.#r.has(s)||c||!e.usable?.())return;let h=he(l,o),f=me(()=>this.#c(Tn,["held","gone"],e,s,t,vn(
i),a,r)),m=h.decide([f],(p,g)=>g?void 0:p).catch(()=>{}),u={until:l.monotonic()+o,done:m,over:()=>m,end:h.end};this.#o.set(
s,u),d.add(u,l.monotonic()),await m,d.delete(u),this.#o.get(s)===u&&this.#o.delete(s)}spend(e){let t=this.#i.get(e);t&&(t.
spent=!0)}async releaseAndSpend(e){let{token:t,settings:r}=e;this.spend(t),this.#r.add(t),Sn(this.#r);let o=this.#o.get(
t);if(o){let{background:l}=this.#e,d=Math.max(1,o.until-l.monotonic());await _(l,d,()=>o.done).catch(()=>this.#o.delete(
t))}let s=e.keepFor?.()??0,i=["freed","gone","forced","unrecorded"],a=await this.#c(Gr,i,e,t,s,vn(r));return a.outcome===
"freed"&&this.#n.add(t),Sn(this.#n),this.#n.has(t)&&a.outcome!=="forced"?{...a,outcome:"freed"}:a}async release(e,t){return(await t(
()=>this.releaseAndSpend(e))).outcome}query(e){return this.#c(Ur,["held","free"],e,"")}take(e,t){let{token:r,settings:o}=e;
return this.#c(ae,["granted","busy","gone"],e,r,o.ttl,o.recordTtl,t)}scan(e,t,r){return this.#t.scan(e,t,r)}};var ks=64,An=new WeakMap;function jr(n,e){let t=An.get(n)??new Set;for(let r of t)r.until<e&&t.delete(r);return t.size>=
ks}function Ct({limitOf:n,context:e},t,r,o,s){let{background:i,cleanUps:a}=e,{waitUntil:l,ttl:d,commandTimeout:c}=t.settings,
h=n(t.settings),f,m=!0,u=()=>D(e,t,[r]);function p(E){return f=he(i,E),f.decide([o],([S],U)=>U?void 0:S)}async function g(){
try{let E=await p(h);if(m=!1,!s(E))return!1;if(!E.answer&&jr(r,i.monotonic())&&(E=await p(d)),E.answer)return s(E)&&await u(),
!0;r.spend(t.token),jr(r,i.monotonic())||await y()}catch{}return!0}async function y(){let E={until:i.monotonic()+d+c},S=An.
get(r)??new Set;An.set(r,S.add(E)),await u(),S.delete(E)}function w(){f.end(),m&&r.releaseAndSpend(t).catch(()=>{})}let b=i.
monotonic(),k=g(),x={until:b+h+d,over:()=>k,end:w};return a.add(x,b),k.then(()=>a.delete(x)),ue(l,k),k}var Dr=({answer:n,failure:e})=>n?n.outcome==="granted":!e?.refused;function It({electorate:n,askTime:e,asked:t},r,o){let{
parts:s,majority:i}=n;if(r.filter(({failure:m})=>m).length>s.length-i)return J(n,r);let a=r.flatMap(({answer:m})=>m?.outcome===
"busy"?[m]:[]),l=r.filter(({answer:m,failure:u})=>!m&&!u).length,d=Math.max(1,i-o-l),c=e?z(a,a.length-d+1):-1,h=Pe(a.map(
m=>m.label)).value??"";return{outcome:a.length?"busy":"spent",left:c,fence:void 0,label:h,...t}}async function Nt(n,e,t){
let{electorate:r,claim:o,round:s,ballots:i}=n;n.spent=!0;let a=[],l=0,d=e.some(({answer:c})=>c?.outcome==="spent");for(let[
c,h]of r.parts.entries()){let f=e[c]??{};if(!Dr(f))continue;l++;let m=Ct(r,o,h,i[c],Dr).then(u=>{l--,d||=u});f.answer&&a.
push(me(()=>m))}if(a.length&&await s.decide(a,(c,h)=>h?void 0:!0),"outage"in t)throw t;return{...t,isSpent:()=>d||l>0||t.
outcome==="spent"}}async function Vr(n,e,t,r){let{electorate:o,claim:s,round:i,ballots:a}=n,{parts:l,majority:d,clock:c}=o,h=C(c),f=a.map((w,b)=>me(
async()=>{let{answer:k,failure:x}=await w,E=k?.outcome==="granted"?await l[b]?.raise(s,r):k;if(x)throw{outage:x};return E})),
m=w=>w.flatMap(({answer:b})=>b?.outcome==="held"&&b.fence===r?[b]:[]),u=await i.decide(f,(w,b)=>{let k=m(w).length;return k>=
d||k+b<d?w:void 0}),p=m(u);if(p.length>=d)return{...t,left:z(p,d),fence:r,...h};let g=It(n,u,p.length),y={outage:{...R("\
the grant was over before its fence was agreed on"),givesBack:!0}};return Nt(n,e,!("outage"in g)&&g.outcome==="spent"?y:
g)}var Hr=n=>n.flatMap(({answer:e})=>e?.outcome==="granted"?[e]:[]);async function Fr(n,e,t){let{parts:r,limitOf:o,longestOf:s,
clock:i}=n,{keys:a,settings:l,token:d,askTime:c}=e,h={keys:a,settings:l,token:d},f,m;try{return await t(u=>{f=he(i,o(l),
u);let p=C(i),g=r.map(y=>y.vote(h,c,s(l)));return g.forEach((y,w)=>{bs(n,e,w,y)}),m={electorate:n,claim:h,askTime:c,round:f,
asked:p,ballots:g,spent:!1},Es(m)})}catch(u){throw m?.spent?{outage:{...R(u),givesBack:!0}}:u}finally{f?.end()}}async function bs({
parts:n,context:e},{keys:{name:t},settings:{owner:r},began:o},s,i){let a=n[s],{answer:l,failure:d}=await i;if(d&&!l&&!a.
isReported){let c=`server [${s}] of the quorum failed: ${d.text}`,h=N(t,"vote on",{...d,text:c}),f=e.clock.monotonic()-o;
e.emit?.({type:"failed",name:t,ms:f,attempts:1,owner:r,during:"acquire",error:h})}a.isReported=!l}async function Es(n){let{
electorate:e,claim:t,round:r,asked:o,ballots:s}=n,{majority:i}=e,a=await r.decide(s,(h,f)=>{let m=h.filter(({answer:u,failure:p})=>u?.
outcome==="granted"&&!p).length;return m>=i||m+f<i?h:void 0}),l=Hr(a.filter(({failure:h})=>!h));if(l.length<i)return Nt(
n,a,It(n,a,l.length));let d={outcome:"granted",left:z(l,i),fence:void 0,label:"",...o};if(!t.settings.fence)return d;let c=Math.
max(...Hr(a).map(h=>h.fence));return l.filter(h=>h.fence===c).length>=i?{...d,fence:c}:Vr(n,a,d,c)}var Wr={outcome:"free",left:-1,fence:void 0,label:""};function qr(n,e){let{parts:t,majority:r,clock:o,limitOf:s}=n,i=(c,h)=>c.
flatMap(({answer:f})=>f&&h.includes(f.outcome)?[f]:[]),a=c=>c.filter(({failure:h})=>h).length,l=(c,h)=>h||a(c)>t.length-
r?void 0:c;return{electorate:n,parts:t,check({ttl:c,fair:h,limit:f,steal:m}){if(h)throw new v("fair: a majority of indep\
endent servers cannot agree on who is first. Use one server.");if(m||Number(f)>1)throw new v(`${m?"steal":'limit and mod\
e: "shared"'}: a majority of independent servers cannot agree on the holders. Use one server.`);typeof c=="number"&&e&&c>
e&&A("ttl",c,`at most the maxTtl of this quorum, ${e} ms`)},acquire:(c,h)=>Fr(n,c,h),async extend(c,h,f){let{settings:m}=c,
u=C(o);function p(b){b.forEach(async(k,x)=>{let{answer:E}=await k;if(!h||E?.outcome!=="gone"||!E.fence)return;let S=Math.
floor(we(h)-zn(o,u)),U=E.fence+S*1e3;S>0&&await t[x]?.repair(c,h,U,s(m))})}let g=b=>{let k=i(b,"held");if(k.length>=r)return{
...k[0],left:z(k,r),...u};let x=i(b,"forced busy gone");if(x.length<=t.length-r)return;let[E]=[...i(x.map(S=>({answer:S})),
"forced"),...x.filter(Ts),...x];return{...E,...u}},{verdict:y,votes:w}=await q(n,m,f,b=>b.extend(c,h),g);return y.outcome===
"held"&&p(w),y},async release(c,h){let f=({failure:w})=>!!w,m=(w,b)=>{let[k,x]=[i(w,"freed").length,i(w,"gone").length];
if(k>=r)return{outcome:"freed"};if(!(k+b>=r)){if(k+x>=r)return{outcome:"gone"};if(!(k+x+b+a(w)>=r))return{outcome:i(w,"f\
orced").length?"forced":"unrecorded"}}},u=w=>w.releaseAndSpend(c),{verdict:p,votes:g,seen:y}=await q(n,c.settings,h,u,m);
for(let[w,b]of t.entries())y[w]?.answer||Ct(n,c,b,g[w],f);return p.outcome},async query(c,h){let f=C(o),m=(u,p)=>{let g=i(
u,"held"),{value:y="",count:w}=Pe(g.map(({label:k})=>k)),b=g.filter(({label:k})=>k===y);if(w>=r){let k=Pe(b.map(S=>S.fence));
if(k.count<r&&k.count+p>=r)return;let[,x,E=""]=/^([.?]?)t[\w-]{22}(?: ([\s\S]*))?$/.exec(y)??[];return{outcome:x==="."?"\
kept":"held",left:z(b.map(xs),r),fence:k.count>=r?k.value:void 0,label:E,...f}}return w+p+a(u)>=r?void 0:{...Wr,...f}};return(await q(
n,c.settings,h,u=>u.query(c),m)).verdict},async force(c,h){let{settings:f,token:m}=c,u=C(o),{verdict:p}=await q(n,f,h,S=>S.
query(c),l),g=p.map(({answer:S})=>S?.outcome==="held"?S.label:void 0),y=Pe(g.filter(S=>S!==void 0)),w=y.count>=r,b=i(p,"\
free").length;if(!w&&b>=r&&!g.includes(m))return"free";let k=async(S,U)=>{let _e=g[U];if(p[U]?.failure)throw{outage:p[U].
failure};return _e===void 0||w&&_e!==y.value?{...Wr,...u}:S.take(c,_e)},{verdict:x}=await q(n,f,h,k,l);return i(x,"grant\
ed gone free").length>=r?"granted":"busy"},async*scan(c,h,f){let m=[];for(let u of t)try{yield*u.scan(c,h,f),m.push({})}catch(p){
m.push({failure:R(Object(p).cause??p)})}if(a(m)>=r)throw N(c,"list",J(n,m).outage)}}}var xs=({left:n})=>({left:n<0?1/0:n}),
Ts=({outcome:n})=>n==="busy";function jc(n,e){(!Array.isArray(n)||!n.length)&&A("The list of stores",n,"one transport or more");let t=n.map(Ot),r=t.length;
if(new Set(t).size<r)throw new v("A store is in the list twice: it would have two votes.");let o=gt(e??{},"options",["qu\
orum","timeout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;(!Number.isInteger(i)||i<s||i>r)&&A("quorum",i,`a whole nu\
mber from ${s}, the majority of ${r}, to ${r}`);let a=o.timeout===void 0?void 0:$("timeout",o.timeout,1,1/0),l=o.maxTtl===
void 0?void 0:$("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,open:d=>{let{clock:c}=d,h=t.map(u=>new Pt(u,d));return qr(
{parts:h,majority:i,clock:c,limitOf:({ttl:u,commandTimeout:p})=>Math.min(a??Math.max(100,u/10),p),longestOf:({ttl:u})=>l??
u,context:d},l)}}}var Kr=`
local fence, kind, text = (redis.call('GET', KEYS[3]) or ''):match('^([1-9]%d*) ([=!])(.*)$')
`,Br=`
local function last()
  local known = tonumber((redis.call('GET', KEYS[2]) or ''):match('^%d+')) or 0
  local time = known == 0 and redis.call('TIME')
  return ('%.0f'):format(time and time[1] * 1000000 + time[2] or known)
end
`,Ce=`${Kr}${Br}
local function counts(after) return after ~= '' and tonumber(fence) > tonumber(after) end
if kind == '=' and counts(ARGV[6]) then return { 'kept', -1, fence, '=' .. text } end
if kind == '!' and counts(ARGV[5]) then return { 'failed', -1, fence, '=' } end
local function acquire() ${W}
end
local answer = acquire()
if answer[1] == 'granted' then
  if kind == '!' then redis.call('DEL', KEYS[3]) end
elseif ARGV[6] == '' then answer[3] = last()
elseif kind then answer[3] = fence end
return answer`,Je=`${Kr}${Br}
if ARGV[1] == '1' then return { 'free', -1, last(), '=' } end
if not kind then return { 'free', -1, '', '=' } end
return { kind == '=' and 'kept' or 'failed', -1, fence, '=' .. text }`,_t=`${L}
local ttl, value = ARGV[2], ARGV[3]
local was = tonumber((call('GET', KEYS[3]) or ''):match('^%d+')) or 0
local fence = tonumber(value:match('^%d+'))
if was == fence then return reply('held') end
if was > fence or call('GET', lock) ~= token then return reply('gone') end
call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var Ss=1e3,vs=["granted","busy","relayed","spent","kept","failed"];async function ze({transport:n,clock:e},t,r,{keys:{lock:o,
record:s}},i,a){let l=C(e),d=await a(()=>n.eval(t,[o,s,Ve+o],i.map(String)));if(!Array.isArray(d)||d[0]!=="kept")return Xe(
d,r,l);let[c,h,f,m,...u]=d;return{...Xe([c,h,f,`${m}`[0]??"",...u],r,l),label:`${m}`.slice(1)}}var $t=class{#e;#t;#r;constructor(e,t,r,o){
this.#e=e,this.#t={transport:t,clock:r},this.#r=o}get relays(){return!!this.#e.relays}leave(e){return this.#e.leave?.(e)}async acquire(e,t){
let r=this.#t.clock.monotonic(),o=await this.#n(e,t);if(o.outcome!=="busy"&&o.outcome!=="relayed")return o;let s=this.#r;
if(s.asked=r,s.failuresAfter??=o.fence??0,s.after===void 0&&(s.after=o.fence??0,s.joins))return{...o,outcome:"served"};let i=this.
relays||r-e.began>=Ss;if(o.outcome==="busy"||!e.waits||!i)return o;let a=await this.#e.acquire(e,t);if(a.outcome==="gran\
ted")return this.#n(e,t);let{pause:l}=a;return l===void 0?a:{...a,pause:Math.min(l,s.longestPause)}}async#n(e,t){let{settings:r,
token:o,askTime:s}=e,{failing:i,after:a="",failuresAfter:l=""}=this.#r,d=[o,r.ttl,r.recordTtl,s?1:"",i?l:"",a],c=await ze(
this.#t,Ce,vs,e,d,t),{outcome:h,label:f}=c;if(h==="kept")return{...c,outcome:"served",text:f};if(h==="failed")return{...c,
outcome:"served"};if(h==="granted"&&!c.fence)throw G([h]);return{...c,outcome:h}}};var Rn=n=>n(1/0),Yr=n=>n.filter(({failure:e})=>e).length,Mt=class{#e;#t;#r;constructor(e,t,r){this.#e=e,this.#t=t,this.#r=
r}async acquire(e,t){let{context:r,clock:o}=this.#t,s=o.monotonic(),{keys:i,settings:a,token:l}=e,d=this.#r,c=await(d.after===
void 0?this.#n(e,t):this.#o(e,t)).catch(()=>{});if(c)return c;let h=await this.#e.acquire(e,t);if(h.outcome==="busy"&&(d.
asked=s),h.outcome!=="granted"||d.after===void 0)return h;let f;try{f=await this.#o(e,t)}catch(m){throw D(r,{keys:i,settings:a,
token:l}),{outage:{...R(m),givesBack:!0}}}return!f||f.text===void 0&&d.asked===void 0?h:(D(r,{keys:i,settings:a,token:l}),
f)}async#n(e,t){let{majority:r}=this.#t,o=a=>ze(a,Je,["free"],e,[1],Rn),s=a=>{let l=a.flatMap(({answer:d})=>d?.fence??[]);
return l.length<r?void 0:{last:Math.max(...l)}},{last:i}=(await q(this.#t,e.settings,t,o,s)).verdict;this.#r.after=this.#r.
failuresAfter=i}async#o(e,t){let{parts:r,majority:o}=this.#t,s=h=>ze(h,Je,["kept","failed","free"],e,[],Rn),i=(h,f)=>{let m=h.
flatMap(({answer:y})=>y?.fence?[y]:[]),u=({fence:y})=>m.filter(w=>w.fence===y).length,[p]=m.sort((y,w)=>u(w)-u(y)),g=p?u(
p):0;if(g>=o)return{found:p};if(!(g+f>=o)){if(Yr(h)>r.length-o)throw J(this.#t,h);return{}}},{found:a}=(await q(this.#t,
e.settings,t,s,i)).verdict,l=this.#r,d=a?.fence??0;if(a?.outcome==="kept"&&d>(l.after??0))return{...a,outcome:"served",text:a.
label};let c=l.failing&&d>(l.failuresAfter??1/0);return l.failuresAfter??=d,a?.outcome==="failed"&&c?{...a,outcome:"serv\
ed"}:void 0}async publish(e,{value:t,ttl:r},o){let{majority:s}=this.#t,i=a=>ze(a,_t,["held","gone"],e,[e.token,r,t],Rn).
catch(l=>{throw ot(l,t)});await q(this.#t,e.settings,o,i,(a,l)=>{let d=a.filter(({answer:c})=>c?.outcome==="held").length;
if(d>=s)return a;if(!(d+l>=s)){if(d+Yr(a)>=s)throw J(this.#t,a);return a}})}};var Qr=new WeakMap,As=1e3;async function Xr(n,e,t,r,o,s){let i=Qr.get(n)??new Map;Qr.set(n,i);let a=r+t.wait-Math.min(As,
t.wait/4);for(;;){let l=a-n.clock.monotonic(),d=i.get(e);if(!d)return Rs(i,e,s);if(l<=0)return s();let c=await Os(n,t,l,
d);if(c&&"text"in c)return{text:c.text,fence:c.fence};if(c&&"thrown"in c&&o&&r<=(c.before??r))return{thrown:o(c.thrown)}}}
function Rs(n,e,t){let r=()=>{},o=new Promise(a=>{r=a}),s=()=>r(void 0),i=t(s);return i.then(r,s),n.set(e,o),o.then(()=>n.
delete(e)),i}async function Os({clock:n,waits:e},{signal:t},r,o){let s=new P,i=t&&it(t,()=>s.stop(t.reason)),a=n.monotonic(),
l=_(n,r,()=>o,s),d={until:a+r,over:()=>l,end:()=>s.stop(Q())};e.add(d,a);try{return await l}catch{if(s.stopped)throw s.stopped.
reason;return}finally{i?.(),e.delete(d)}}var et=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,t){super(`Another caller's comp\
utation of ${JSON.stringify(e)} failed.`,t),this.lockName=e}},Ls=["keep","encode","decode","onFailure","fresh","accept",
"share"],Gt=30*864e5,Ps=5e3,Zr=1e3,Cs=n=>n===void 0?"":JSON.stringify(n),Is=n=>n===""?void 0:JSON.parse(n);async function Ns(n,e,t,r){
let o=Object(n);if(!o[je])throw new v("singleFlight() takes locks made by createLocks of the same copy of holdfast. Use \
one version, and load both by import, or both by require.");typeof r!="function"&&A("compute",r,"a function");let{encode:s,
decode:i,accept:a,fresh:l,share:d,failing:c,lifeOf:h,pause:f}=_s(t),{context:m,settingsFor:u,keysFor:p,watch:g}=o[je](),
y=u({...t,fence:!0},!0,Ls);if(y.limit>1||y.steal)throw new v("singleFlight takes no limit, mode or steal: one caller com\
putes, and all get the result.");let w=p(e),{store:b,clock:k}=m,{electorate:x}=b,E=d??(x?.parts??[b]).every(({transport:K})=>K?.
sharesProcess),S=k.monotonic();async function U(K,B,nt=()=>{}){let H=E&&!x&&B===void 0&&y.wait>0,ee={failing:c,longestPause:f,
joins:H,after:B,failuresAfter:B||void 0},Ft=x&&new Mt(b,x,ee),po=Ft??new $t(b,b.transport,k,ee),go={...y,wait:y.wait&&Math.
max(1,S+y.wait-k.monotonic()),retry:I=>Math.min(wt(I,y,k),f)},Wt=new se(m,w,go,!1,po),qt=await Wt.run().catch(I=>{throw $s(
I,Math.round(k.monotonic()-S))}),{outcome:yo,text:Vn}=qt,pe=qt.fence;if(yo==="served")return Vn!==void 0?{text:Vn,fence:pe}:
H?{fence:pe}:{thrown:new et(e),before:ee.asked};let ce=be(m,Wt,qt);ce.signal().addEventListener("abort",nt);let $e,ge={ttl:c?
Ps:0,value:`${pe} !`};try{let I=await K(Be(ce)),Y=await s(I);re(Y,1/0)||A("The result of encode",Y&&Object(Y),"well-form\
ed text"),$e={text:Y,fence:pe,result:await i(Y)};let rt=h(I);ge=rt||B===0?{ttl:rt,value:`${pe} =${Y}`}:{ttl:1,value:`${pe}\
 `}}catch(I){$e={thrown:I}}let{commandTimeout:Hn,owner:wo}=y,Fn=I=>{let Y=k.monotonic()-Wt.began;m.emit?.({type:"failed",
name:e,ms:Y,attempts:1,owner:wo,during:"release",error:I})};ge={...ge,refused:I=>Fn(N(e,"store the result of",I))};let Wn=()=>ge.
ttl&&!ce.signal().aborted?ge:void 0;if(!Ft)ce.leaves=Wn;else if(Wn()){let I=Math.min(ce.until,k.monotonic()+Hn);await j(
{clock:k,name:e,commandTimeout:Hn,until:I},"store the result of",rt=>Ft.publish(ce,ge,rt)).catch(Fn)}let qn=await ce.conclude();
if(qn&&"text"in $e)throw ne(e,qn,$e.result);return $e}let _e=K=>K instanceof et?K:new et(e,{cause:K});async function Dn(K){
for(let B=l?void 0:0;;){let nt=ee=>U(K,B,ee),H=E&&B!==void 0?await Xr(m,`${B} ${w.lock}`,y,S,c?_e:void 0,nt):await nt();
if("thrown"in H)throw H.thrown;if("result"in H)return H.result;if("text"in H){let ee=await i(H.text);if(await a(ee))return ee}
B=H.fence}}return g?g(e,r,Dn):Dn(r)}async function yd(n,e,t){await Ns(n,e,{...t,...{keep:0,encode:()=>"",decode:()=>{}},
fresh:!0,share:!1},()=>{})}function _s(n){let{keep:e,encode:t=Cs,decode:r=Is,onFailure:o="retry",fresh:s=!1,accept:i=()=>!0,
share:a,...l}=Object(n);o!=="retry"&&o!=="fail"&&A("onFailure",o,'"retry" or "fail"');for(let[m,u]of Object.entries({encode:t,
decode:r,accept:i}))typeof u!="function"&&A(m,u,"a function");for(let[m,u]of Object.entries({fresh:s,share:a??!0}))typeof u!=
"boolean"&&A(m,u,"a boolean");if(l.fence===!1)throw new v("fence: false: singleFlight always needs a fence.");if(l.fair===
!0)throw new v("singleFlight takes no fair: true: it has no line, as all callers get the result at once.");let d=o==="fa\
il",c=typeof e=="function"?void 0:Gs(e),h=Math.min(c===void 0?Zr:(c||Gt)/2,d?Zr:Gt);return{encode:t,decode:r,accept:i,fresh:s,
share:a,failing:d,lifeOf:m=>c??Ms(e(m)),pause:h}}function $s(n,e){if(!Kt(n,"TIMEOUT"))return n;let t=n.message.replace(`\
 ${n.waited} ms`,` ${e} ms`);return Object.assign(n,{waited:e,message:t})}function Ms(n){return Math.min(Gt,$("keep",typeof n==
"number"?Math.floor(n):n,0,1/0))}function Gs(n){let e=Number(typeof n=="string"?Number.NaN:n);return e>0&&e<1e3&&A("keep",
n,`"${e}s" or "${e}ms": below 1000 a bare number is ambiguous`),$("keep",n,0,Gt)}var Us=`[[durable_objects.bindings]]
name = "LOCKS"
class_name = "LocksObject"`,Jr=`[exports.LocksObject]
type = "durable-object"
storage = "sqlite"

or, if it has [[migrations]] already, to those

[[migrations]]
tag = "locks"
new_sqlite_classes = ["LocksObject"]`,On=`Add to wrangler.toml

${Us}

${Jr}

and to the Worker's main module

export { LocksObject } from "holdfast/durable-object";
`,js=`Its class needs the storage SQLite. A class that was deployed without it keeps the old one: export LocksObject by \
another name as well, and name that in the binding and below. Add to wrangler.toml

${Jr}
`,Ln=n=>/free tier/i.test(n);function Ut(n){return Ln(n)?"Wait until midnight UTC, or take the paid plan":/not declared to use SQLite/.
test(n)?js:/overloaded/i.test(n)?"Too many callers want this name at once: shorten wait, or use several names":/^internal error/.
test(n)?`Try again later. If every call fails, the Worker has no such class. ${On}`:"Try again later"}var O=n=>n.slice(0,23);function Ds(n=""){let[,e,t]=/^[.?]?(t[\w-]+):?[\d*]* ([\s\S]*)$/.exec(n)??[];return e?.length===23?
t:""}function T(n,e=-1,t="",r=""){return[n,e,t,`=${Ds(r)}`]}function Pn(n,e){let t=n.time(),r=Math.max((Number.parseInt(
e,10)||0)+1,t);if(r>Number.MAX_SAFE_INTEGER)throw new Error("ERR the last fence of this name is too large");return{fence:r,
ahead:Math.ceil((r-t)/1e3)}}function Cn(n,e,t,r,o,{fence:s,ahead:i}){let a=r.replaceAll("+",".").slice(0,168);return n.set(
e,`${s}+${t}${a}`,i+Number(o)),String(s)}function Dt(n,e,t,r,o,s){return Cn(n,e,o,r,s,Pn(n,t))}function In(n,[e,t],r,[o="",
s,i=""]){let a=r===o?n.pttl(e):Number(s),l="";if(i!==""){let d=n.get(t)??"",c=d.indexOf(O(o));if(c>=0&&!(r!==void 0&&d[c-
1]==="+"))return T("spent");l=c<0?Dt(n,t,d,d.replace(/^\d*/,""),O(o),i):/^\d+/.exec(d)?.[0]??""}return r!==o&&n.set(e,o,
a),T("granted",a,l)}var Nn=(n,e,t)=>{let[r]=e,[o,,,s]=t,i=n.get(r);if(i===void 0||i===o||i===`?${o}`)return In(n,e,i,t);
let a=/^\??t[\w-]+:/.test(i)?"relayed":"busy";return T(a,s==="1"?n.pttl(r):-1,"",i)},Vs=(n,[e,t],[r="",o])=>{let s=n.get(
e)?.replace(`?${r}`,r);return s===r?(o&&n.prolong(e,Number(o)),n.get(e)!==r&&n.set(e,r,n.pttl(e)),T("held",o?Number(o):n.
pttl(e))):n.get(t)?.includes(`!${O(r)}`)?T("forced",-1,"",s):T(s!==void 0&&s!==`.${r}`?"busy":"gone",-1,"",s)},Hs=(n,[e,
t],[r,o,s,i])=>{if(n.get(e)!==r)return T("gone");n.prolong(e,Number(o));let[,a,l]=/^(\d*)([\s\S]*)$/.exec(n.get(t)??"")??
[];return Number(a)<Number(i)&&n.set(t,`${i}${l}`,Math.max(n.pttl(t),Number(s))),T("held",Number(o))},jt=(n,[e,t],[r="",
o,s])=>{let i=n.get(e);if(i===r||i===`?${r}`)return o==="0"?n.delete(e):n.set(e,`.${r}`,Number(o)),T("freed");if(i===`.${r}`)
return T("freed");let a=n.get(t)??"",l=a.indexOf(O(r));if(l>=0&&a[l-1]==="!")return T("forced");if(l>=0||!s)return T("go\
ne");let[,d,c,h=""]=/^(\d*)(\+.{23})?([\s\S]*)$/.exec(a)??[],f=`${d||"0"}${c??""}.${O(r)}${h.slice(0,144)}`;return n.set(
t,f,Math.max(n.pttl(t),Number(s))),T((c??"").length+h.length<192?"unrecorded":"gone")};function _n(n){return(e,t,r)=>{let[
o="",s]=[r.at(-1),r.at(-2)];if(e.get(t[0])===r[0])try{e.set(t.at(-1),o,Number(s))}catch{}return n(e,t,r)}}var Fs=(n,[e,t],[
r="",o,s="",i])=>{let a=n.get(e),l=n.get(t)??"";if(a===r)return T("granted",n.pttl(e),/^\d+/.exec(l)?.[0]);if(a===void 0||
a!==i)return T(a===void 0?"gone":"busy",-1,"",a);let d=l.replace(/^\d*/,""),[,c]=/^[.?]?(t[\w-]+)/.exec(a)??[];if(c?.length===
23){let f=d.indexOf(c);f>=0&&(d=d.slice(0,f-1)+d.slice(f+23)),d=(a[0]==="."?".":"!")+c+d}let h=Dt(n,t,l,d,O(r),s);return n.
set(e,r,Number(o)),T("granted",Number(o),h)},Ws=(n,[e,t],[r])=>{let o=n.get(e);if(o===void 0)return T("free");let s=n.pttl(
e);if(r==="1")return["held",s,"",`=${o}`];if(o[0]===".")return T("kept",s);let[,i]=/^t(\d+):$/.exec(o)??[];if(i)return T(
"shared",s,i);let[,a,l]=/^(\d+)\+(.{23})/.exec(n.get(t)??"")??[];return T("held",s,O(o.replace(/^\?/,""))===l?a:"",o)},qs=(n,e,t)=>{
let r=Ws(n,e,t);return e[2]?[...r,Ks(n,e[2],n.get(e[0]))]:r};function Ks(n,e,t=""){return JSON.parse(n.get(e)??"[]").filter(
([o,s])=>s<=Ie&&o!==`${O(t)} ${t}`).length}var Ie=1e12,Bs=(n,e,[,t=""])=>{let r=t.slice(0,-1).replace(/\\(.)/gs,"$1");return[
"=0",...n.keys().filter(s=>s.startsWith(r)).map(s=>`=${s}`)]},zr=new Map([[W,Nn],[ie,Vs],[Te,Hs],[M,jt],[Z+M,_n(jt)],[ae,
Fs],[fe,qs],[Ye,Bs]]);function eo(n=""){let[,e,t,r]=/^([1-9]\d*) ([=!])([\s\S]*)$/.exec(n)??[];return{fence:e,kind:t,text:r}}function to(n,e){
return String(Number.parseInt(n.get(e)??"",10)||n.time())}var Ys=(n,e,t)=>{let[r,o,s=""]=e,{fence:i,kind:a,text:l}=eo(n.
get(s)),[,,,,d="",c=""]=t,h=m=>m!==""&&Number(i)>Number(m);if(a==="="&&h(c))return["kept",-1,i,`=${l}`];if(a==="!"&&h(d))
return["failed",-1,i,"="];let f=Nn(n,[r,o],t);return f[0]==="granted"?a==="!"&&n.delete(s):c===""?f[2]=to(n,o):a&&(f[2]=
i),f},Qs=(n,[,e,t=""],[r])=>{if(r==="1")return["free",-1,to(n,e),"="];let{fence:o,kind:s,text:i}=eo(n.get(t));return s?[
s==="="?"kept":"failed",-1,o,`=${i}`]:["free",-1,"","="]},Xs=(n,[e,,t=""],[r,o,s=""])=>{let i=Number.parseInt(n.get(t)??
"",10)||0,a=Number.parseInt(s,10);return i===a?["held",-1,"","="]:i>a||n.get(e)!==r?["gone",-1,"","="]:(n.set(t,s,Number(
o)),["held",-1,"","="])},no=new Map([[Ce,Ys],[Je,Qs],[_t,Xs]]);var Zs=3e3,Js=6e4,zs=45e3,$n=class{#e;#t;members;constructor(e,t){if(this.#e=e,this.#t=t,this.members=JSON.parse(e.get(t)??
"[]"),!e.hears)return;let r=Math.floor(e.time()/1e3)+Zs;for(let o of this.members)o[1]>Ie&&e.hears(o[0])&&(o[1]=r)}score(e){
return this.members.find(([t])=>t===e)?.[1]}set(e,t){this.members=this.members.filter(([r])=>r!==e),this.members.push([e,
t]),this.members.sort(([r,o],[s,i])=>o-i||(r<s?-1:1))}save(e=this.#e.pttl(this.#t)){this.#e.set(this.#t,JSON.stringify(this.
members),e)}keeps(e){return!!this.#e.hears?.(e)&&this.#e.pttl(this.#t)>zs}leave(...e){e.some(t=>this.score(t)!==void 0)&&
(this.members=this.members.filter(([t])=>!e.includes(t)),this.members.some(([,t])=>t<=Ie)?this.save():(this.members=[],this.#e.
delete(this.#t)))}},ei=12e3,Ne=class{queue;now;place;last;entries;mark;#e;#t;#r;constructor(e,t,[r="",,o="",s=""]){this.#e=
e,this.#t=t,this.#r=o,this.queue=new $n(e,t[2]??""),this.now=Math.floor(e.time()/1e3),this.place=`${s} ${r}`;let[,i="",a=""]=/^(\d*)([\s\S]*)$/.
exec(e.get(t[1])??"")??[];this.last=i,this.entries=a;let l=a.indexOf(O(r));this.mark=l<0?"":a[l-1]}grant(e){return Dt(this.#e,
this.#t[1],this.last,this.entries,O(e),this.#r)}look(e){let[t=""]=this.queue.members[e]??[],[,r,o]=/^(\S+) ([\s\S]*)$/.exec(
t)??[];if(!r||!o)return;let s=this.#n(r),i=O(o);return{member:t,token:o,id:i,listener:r,lapses:s,over:!s||this.entries.includes(
i)}}#n(e){let t=this.queue.score(e)??0;return t>=this.now+1&&t<this.now+ei?t:0}tell({listener:e,id:t,lapses:r},o){return e===
t||this.#e.publish(e,`${t} ${o}`)>0||r%1>0?!0:(this.queue.set(e,r+.5),this.queue.save(),!1)}handOn(e,t){let[r,o]=this.#t,
s=[],i;for(let a=0;a<200;a++){let l=this.look(a);if(!l||l.member===e)break;let{member:d,token:c,id:h,listener:f,lapses:m,
over:u}=l;if(u)s.push(d);else if(t&&m%1>0&&f===h)i??=l;else{if(i)return this.handOn(e);if(m%1!==.5){let p=Pn(this.#e,this.
last),g=String(p.fence);if(this.tell(l,g))return this.queue.leave(d,h,...s),Cn(this.#e,o,h,this.entries,this.#r,p),this.#e.
set(r,`?${c}`,Math.floor(m-this.now)),c;this.last=g}}}return this.queue.leave(...s),i&&this.#e.set(r,`?${i.token}`,Math.
floor(i.lapses-this.now)),i?.token}wake(){let{listener:e="",id:t=""}=this.look(0)??{};e!==t&&this.#e.publish(e,t)}stand(e,t,r,o){
let{queue:s,place:i,now:a}=this,[l="",,,d="",c="",h,f,m]=o;if(c==="")return T("busy",t,"",e);let u="",p=s.score(i)!==void 0&&
s.keeps(d);if(s.score(i)===void 0){h&&(u="2");let x=s.members.filter(([,E])=>E<=Ie).at(-1);h||(s.members=s.members.filter(
([,E])=>E<=Ie||E>a)),s.set(i,Number(h)||Math.max((x?.[1]??0)+1,a-17e11))}let g=s.members.findIndex(([x])=>x===i),y=this.#n(
d),w=Number(m);d===O(l)&&g>0&&!f?w=.5:d!==O(l)&&y%1===.5&&(w=.25,u="1"),s.set(d,Math.max(a+Number(c),Math.floor(y))+w),p||
s.save(Js);let b=/^([.?]|t[\w-]+:)/.test(e);r&&g===0&&this.#e.get(r)===void 0&&this.#e.set(r,"1",1500);let k=T(g?"waitin\
g":b?"next":"watch",g||t,u,e);return e[0]==="?"&&(k[3]=`=${e}`),[...k,s.score(i)]}},ti=(n,e,t)=>{let[r,,,o]=e,[s="",i,,,
,a,l]=t,d=n.get(r);if(d===void 0&&!a&&!l||d===s||d===`?${s}`)return In(n,e,d,t);let c=new Ne(n,e,t),{queue:h,place:f}=c;
if(c.mark)return h.leave(f,O(s)),T("spent");let m=t[3]===O(s)&&!l;if(d===void 0){let u=c.handOn(f,m);d=u&&`?${u}`}if(!d||
m&&d[0]==="?"&&h.score(O(d.slice(1)))){h.leave(f,O(s));let u=c.grant(s);return n.set(r,s,Number(i)),T("granted",Number(i),
u)}return c.stand(d,n.pttl(r),o,t)},ro=(n,e,t)=>{let[r,o,s=""]=e,[i="",a,,l,d="",c]=t,h=n.get(r),f=h===i||h===`?${i}`,m=a!==
"0";if(f&&!m&&n.get(s)===void 0)return n.delete(r),["freed",-1,"","="];let u=new Ne(n,e,t);f&&h!==i&&!u.mark&&(n.delete(
r),f=!1);let[[p]=[]]=u.queue.members;if(u.queue.leave(u.place,O(i)),f&&!m){let g=/^(\d{16}\+|$)/.test(u.last+u.entries)&&
n.time()>Number(u.last);if(p===`${l} ${d}`&&g&&!u.entries.includes(O(d)))return u.queue.leave(p),n.set(r,d,Number(c)),Number(
u.grant(d));if(u.handOn(void 0,!0))return["freed",-1,"","="]}else(f||p===u.place)&&u.wake();return jt(n,[r,o],t)},oo=new Map(
[[Se,ti],[le,ro],[Z+le,_n(ro)]]);var Mn=2e4;function so(n){let[,e]=/^t[\w-]+:(\*|\d+)/.exec(n)??[];return e==="*"?1/0:Number(e??0)}var tt=class{#e;#t;#r;#n;held;ends;shares;constructor(e,t,r,o){
this.#e=e,this.#t=t,this.#r=r,this.#n=o,this.held=e.get(t),this.shares=/^t(\d+):$/.exec(this.held??"")?.[1],this.ends=new Map(
JSON.parse(e.get(r)??"[]"))}forget(){let e=[...this.ends].filter(([,t])=>Math.abs(t)<=this.#n-Mn);if(e.length){for(let[t]of e)
this.ends.delete(t);this.save(this.#e.pttl(this.#r))}}save(e){this.ends.size?this.#e.set(this.#r,JSON.stringify([...this.
ends]),e):this.#e.delete(this.#r)}inside(){return[...this.ends.values()].filter(e=>e>this.#n).length}longest(){return[...this.
ends].filter(([,t])=>t>this.#n).sort(([t,r],[o,s])=>s-r||(t<o?1:-1)).slice(0,1e3)}keep(){let e=Math.ceil(Math.max(...this.
ends.values(),0))||this.#n;this.shares&&e>this.#n&&this.#e.set(this.#t,this.held,e-this.#n),this.save(Math.max(0,e-this.#n)+
Mn)}open(e){for(let[t]of this.longest())this.ends.set(t,.25-this.#n);for(let[t,r]of this.ends)r>this.#n&&this.ends.delete(
t);this.shares=e,this.held=`t${e}:`}admit(e,t){let r=this.inside();for(let o=0,s=0;s<64;s++){let i=e.look(o);if(!i||i.member===
t)return!0;let{member:a,token:l,id:d,lapses:c,over:h}=i;if(h||this.ends.has(l))e.queue.leave(a,d);else{if(r>=so(l))return!1;
c%1!==.5&&e.tell(i,this.shares)?(this.ends.set(l,Math.floor(c)+.5),e.queue.leave(a,d),r++):o++}}return!1}};function io(n,e,t){
let r=new Ne(n,e,t),o=new tt(n,e[0],e[3]??"",r.now);return{line:r,holders:o}}var ni=(n,e,t)=>{let[r,,,,o]=e,[s="",i="",,
,,a,l]=t,{line:d,holders:c}=io(n,e,t),{now:h,place:f,mark:m}=d,{ends:u}=c,p=O(s),{held:g}=c,y=u.get(s);function w(){return(y===
void 0||y%1>0)&&(c.forget(),y=h+Number(i),u.set(s,y)),d.queue.leave(f,p),c.admit(d),c.keep(),T("granted",y-h,c.shares)}function b(E){
return c.open(E),y=void 0,w()}if(g===`?${s}`)return b(m==="+"?d.last:d.grant(s));if(c.shares&&y&&y>h)return w();if(y!==void 0||
m)return d.queue.leave(f,p),T("spent");if(g===void 0){let E=(a||l)&&d.handOn(f);if(!E)return b(d.grant(s));g=`?${E}`}let k=so(
s),x=n.pttl(r);if(c.shares){if(c.admit(d,f)&&c.inside()<k)return w();c.keep();let E=[...u.values()].filter(S=>S>h).sort(
(S,U)=>U-S);E.length>=k&&(x=Math.floor(E[k-1]-h))}return d.stand(g,x,o,t)},ri=(n,[e,t],[r="",o=""])=>{let s=Math.floor(n.
time()/1e3),i=new tt(n,e,t,s),{held:a,ends:l,shares:d}=i,c=l.get(r)??0;return c<=s||!d?T(a===void 0?"gone":c>s?"forced":
"busy"):o?(c<s+Number(o)&&(l.set(r,s+Number(o)),i.keep()),T("held",Number(o))):T("held",Math.floor(c-s))},oi=(n,e,t)=>{let[
r]=e,[o="",s="0"]=t,{line:i,holders:a}=io(n,e,t),{now:l}=i,{held:d,ends:c}=a,h=c.get(o)??0,f=d===`?${o}`||!!a.shares&&h>
l,m=!f&&(h>l||h%1===-.75),[[u]=[]]=i.queue.members;return a.forget(),i.queue.leave(i.place,O(o)),c.set(o,m?.25-l:-l),f&&
a.shares&&s!=="0"&&c.set(`.${o}`,l+Number(s)),f&&!(a.shares&&a.inside()>0)?(i.handOn()||n.delete(r),a.save(Mn)):(f&&a.admit(
i),(s!=="0"||u===i.place)&&i.wake(),a.keep()),f?T("freed"):h&&!m?T("gone"):T(m&&d!==void 0?"forced":"unrecorded")},si=(n,[
e,,,t=""])=>{let r=Math.floor(n.time()/1e3);return new tt(n,e,t,r).longest().map(([o,s])=>`=${Math.floor(s-r)} ${o}`)},ao=new Map(
[[ve,ni],[Ae,ri],[Re,oi],[Oe,si]]);var lo=[["acquire/1",W],["extend/1",ie],["join/1",Te],["release/1",M],["release-leaving/1",Z+M],["force/1",ae],["query/1",
fe],["line-acquire/1",Se],["line-release/1",le],["line-release-leaving/1",Z+le],["shared-acquire/1",ve],["shared-extend/\
1",Ae],["shared-release/1",Re],["shared-query/1",Oe],["flight-acquire/1",Ce]],ii=(n,[e],[t="",r])=>n.get(e)!==void 0?null:
(n.set(e,t,Number(r)),"OK"),ai=new Map([...zr,...oo,...ao,...no]),co=new Map([["set/1",ii],...lo.map(([n,e])=>[n,ai.get(
e)])]),uo=new Map(lo.map(([n,e])=>[e,n]));function fo(n,e){let t=Math.floor(n)*1e3;return e>=t&&e<t+999?e+1:t}var mo=3e5,li=1,Vt=class{#e;#t=[];#r=0;#n=0;constructor(e){this.#e=e,e.blockConcurrencyWhile(async()=>{this.#n=await e.storage.
getAlarm()??0})}transaction(e){this.#t=[];let t=this.#n;try{let r=this.#e.storage.transactionSync(e);for(let[o,s]of this.#t)
try{o.send(s)}catch{}return r}catch(r){throw this.#n=t,r}}time(){return this.#r=fo(Date.now(),this.#r),this.#r}#o(e){let t=this.#e.
storage.kv.get(e);return t&&Date.now()<=t[1]?t:void 0}get(e){return this.#o(e)?.[0]}set(e,t,r){let o=Date.now();this.#e.
storage.kv.put(e,[t,o+r]),this.callBy(o+r+mo,1/0)}delete(e){this.#e.storage.kv.delete(e)}pttl(e){let t=this.#o(e);return t?
t[1]-Date.now():-2}prolong(e,t){let r=this.#o(e);r&&Date.now()+t>r[1]&&this.set(e,r[0],t)}keys(){return[...this.#e.storage.
kv.list()].map(([e])=>e).filter(e=>this.#o(e))}#i(e){return this.#e.getWebSockets(e).filter(({readyState:t})=>t===li)}hears(e){
return this.#i(e).length>0}publish(e,t){let r=this.#i(e);for(let o of r)this.#t.push([o,t]);return r.length}isTold(e){return this.#t.
some(([,t])=>t.startsWith(e))}callBy(e,t=e+1e3){this.#n>Date.now()&&this.#n<=t||(this.#n=e,this.#e.storage.setAlarm(e))}async empty(){
let e=[...this.#e.storage.kv.list()].map(([,r])=>r[1]),t=Math.max(0,...e)+mo;if(t>Date.now())return this.callBy(t);this.#n=
0,await this.#e.storage.deleteAlarm(),await this.#e.storage.deleteAll()}};var Gn=(n="")=>n.matchAll(/\["(\S+) (t[\w-]{22})/g),ci=3e3,Ht=class{#e;#t;constructor(e,t){this.#e=e,this.#t=new Vt(this.#e)}async fetch(e){
let{pathname:t,searchParams:r}=new URL(e.url),o=t.slice(1);if(o==="listen/1")return this.#n(r.get("channel")??"");let s=co.
get(o);if(!s)return Un(`the object does not know ${o}, as it runs an older version of holdfast`,"Deploy the Worker that \
has the class LocksObject, to all of its traffic");let[i,a]=await e.json();try{return Response.json(this.#t.transaction(
()=>this.#r(s,i,a)))}catch(l){let{message:d}=l;return/SQLITE_TOOBIG/.test(d)?Un("ERR max size exceeded: an object stores\
 2 MB under a key"):Un(d,Ut(d))}}#r(e,t,r){let[o]=t,[[,,s]=[]]=Gn(this.#t.get(oe+o)),i=e(this.#t,t,r),[[,a="",l=""]=[]]=Gn(
this.#t.get(oe+o));return l&&(l!==s&&!r[0]?.startsWith(l)&&!this.#t.isTold(l)&&this.#t.publish(a,l),this.#t.callBy(Date.
now()+Math.max(this.#t.pttl(o),0)+1)),i}#n(e){let{0:t,1:r}=new WebSocketPair;return this.#e.acceptWebSocket(r,[e]),new Response(
null,{status:101,webSocket:t})}async alarm(){let e=this.#t.keys().find(r=>r.startsWith(oe));if(!e)return this.#t.empty();
let t=this.#t.pttl(e.slice(oe.length));this.#t.transaction(()=>{if(this.#t.callBy(Date.now()+(t<0?ci:t+1)),!(t>=0)){for(let[
,r="",o=""]of Gn(this.#t.get(e)))if(this.#t.publish(r,o))return}})}webSocketClose(e){e.close()}};function Un(n,e){return Response.
json({error:n,hint:e},{status:400})}async function ho(n,e){let t=!1,r=()=>{};async function o(){let i=await e();if(i.accept(),t)return i.close();r=()=>i.close(),
i.addEventListener("message",({data:a})=>t||n(a)),i.addEventListener("close",()=>{s()})}async function s(){for(let i=250;!t;i=
Math.min(2*i,3e4)){if(await new Promise(l=>{let d=setTimeout(l,i*Math.random());r=()=>{clearTimeout(d),l()}}),t)return;let a=await o().
then(()=>!0,()=>!1);if(t||n(""),a)return}}return await o(),()=>{t=!0,r()}}var nu=Ht,di=3e4;function ru(n,{locationHint:e}={}){if(typeof n?.idFromName!="function")throw new TypeError(`durableObje\
ct(): the Worker has no such binding. ${On}`);async function t(o,s,i){let l=await n.get(n.idFromName(o),e?{locationHint:e}:
void 0).fetch(`http://holdfast/${s}`,i).catch(ui);if(l.status===200||l.status===101)return l;let{error:d,hint:c}=await l.
json();throw jn(d,c)}async function r(o,s,i){let a=JSON.stringify([s,i]);return(await t(s[0],o,{method:"POST",body:a})).
json()}return{server:"The Durable Object",set:(o,s,{px:i})=>r("set/1",[o],[s,`${i}`]),async eval(o,s,i){let a=uo.get(o),
l=s.filter(d=>!d.startsWith(He));if(a)return r(a,l,i);throw s.length?jn("ERR an object runs holdfast's own scripts only"):
jn("each name has an object of its own, and none knows all names","Keep a list of your names yourself")},wakeups:{interval:di,
listen:(o,s,i="")=>ho(s,async()=>{let a=`listen/1?channel=${encodeURIComponent(o)}`;return(await t(i,a,{headers:{upgrade:"\
websocket"}})).webSocket})}}}var jn=(n,e)=>Object.assign(new Error(n),{definitive:!0,hint:e});function ui({message:n}){throw Object.
assign(new Error(n),{definitive:Ln(n),hint:Ut(n)})}export{Me as LockBackendError,Ge as LockClosedError,te as LockError,F as LockLostError,v as LockOptionsError,de as LockTimeoutError,
nu as LocksObject,et as SingleFlightError,Qo as createLocks,yd as deleteResult,ru as durableObject,$l as ioredis,Kt as isLockError,
jc as quorum,Ns as singleFlight,hs as upstash};

var Lr=Symbol.for("holdfast"),z=class extends Error{constructor(e,t={}){super(e,t),Object.assign(this,t),Object.defineProperty(
this,Lr,{value:!0})}},re=class extends z{name="LockTimeoutError";code="TIMEOUT"},oe=class extends z{name="LockLostError";code="\
LOST"},Ce=class extends z{name="LockBackendError";code="BACKEND"},k=class extends z{name="LockOptionsError";code="OPTION\
S"},Pe=class extends z{name="LockClosedError";code="CLOSED"};function yn(n,e){let{[Lr]:t,code:r}=Object(n);return t===!0&&
(!e||r===e)}var wn=class{#e;constructor(e){this.#e=e}cancel(){clearTimeout(this.#e)}unref(){this.#e.unref?.()}},Cr={now:()=>Date.now(),
monotonic:()=>performance.now(),timer:(n,e)=>new wn(setTimeout(e,Math.min(Math.max(n,0),2147483647))),random:()=>Math.random(),
randomBytes:n=>crypto.getRandomValues(new Uint8Array(n))};var se="t[\\w-]{22}",kn=new RegExp(`^[.?]?${se}(?::(\\*|\\d*))?(?: (.*))?$`,"s"),js=256*22*3/4,ct=class{#e;#t="";#n=0;constructor(e){
this.#e=e}mint(e,t="",r=1){if(this.#n===this.#t.length){let i=btoa(String.fromCharCode(...this.#e.randomBytes(js)));this.#t=
i.replaceAll("+","-").replaceAll("/","_"),this.#n=0}let o=this.#t.slice(this.#n,this.#n+22);this.#n+=22;let s=r>1?`t${o}\
:${r===1/0?"*":r}`:`t${o}${t}`;return e?`${s} ${e}`:s}},lt=n=>n[0]==="t"&&kn.test(n),S=n=>n.slice(0,23),I=n=>kn.exec(n)?.[2]||
void 0,Pr=n=>n[23]===":",Ne=(n="")=>n.startsWith(":0",23);function $(n){let e=n.length>24&&kn.exec(n)?.[1];return e==="*"?
1/0:Number(e)||1}function Ie(n){return n.replace(new RegExp(`${se}(?![\\w-])`,"g"),"<token>").replace(/(:\/\/)[^\s"']*@|(Bearer )[^\s"']+/gi,
"$1$2<secret>@")}function ie(n,e=3){try{let{message:t,code:r,cause:o,errors:s}=Object(n),i=o??s?.[0],a=`${t||r||n}`.replace(
/, command was:[\s\S]*/,"");return Ie(a)+(i&&e?`: ${ie(i,e-1)}`:"")}catch{return"an unreadable error"}}var bn="Allow this user eval evalsha set get del pttl pexpire time scan @sortedset, on this key, fence.7t5:* queue.b0v5:\
* shared.nla:* and result.qdb:*",Nr="Use Redis 6.2 or later",Ir="This server seems to refuse TIME in scripts: only plain\
 locks with fence: false work here",En="Check that Redis is up, and its address",qs=[[/^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|Unauthorized|HTTP 40[13])/,
"Check the password or token"],[/^NOPERM/,bn],[/^(ERR )?(The user executing the script|ACL failure in script)/,bn,!1,!0],
[/command is not allowed from script/,Ir,!1,!0],[/^WRONGTYPE/,"Something else is at this key: take another name or prefi\
x"],[/^OOM/,"Free memory, or raise maxmemory"],[/^ERR DB capacity/,"Delete keys, or take a larger plan"],[/^(ERR max .*size|HTTP 413)/,
"Take a shorter name, or leave a smaller result"],[/Too many subrequests/,"Wait less, or raise the limit of this Worker"],
[/^ERR max .*request/,"Raise the quota, or poll less"],[/^ERR max .*(clients|connections)/,"Close connections, or allow \
more",!0],[/^(ERR )?unknown( redis)? command called/i,Nr,!1,!0],[/^(ERR )?unknown command/i,Nr],[/^(MOVED|ASK) /,"This i\
s a Redis Cluster: use a client for one"],[/^CROSSSLOT/,"Use a Redis that hashes keys like a Cluster"],[/^DENIED/,"Set a\
 password on the server"],[/^MISCONF/,"Check its disk",!0],[/^NOREPLICAS/,"Connect replicas",!0],[/^READONLY/,"Connect t\
o the master",!0],[/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,"Try again later",!0]],Fs=/^(Command failed: |ERR Error running script .*?: (?=@user_script)|@user_script: ?\d+: |-)+|\.*( script: (\w+, )?on @user_script:\d+)?\.*$/g;
function Hs(n){let{digest:e,code:t,$$typeof:r}=Object(n);return typeof e=="string"||t==="NEXT_STATIC_GEN_BAILOUT"||typeof r==
"symbol"}function x(n){let{outage:e}=Object(n);if(e)return e;let t=ie(n).replace(Fs,"");if(Hs(n))return{text:t,hint:"",refused:!0,
passing:!1,steering:n};let{retryAfter:r,marks:o}=Object(Object(n).platform),s=Object(n).definitive===!0,i=[/$/,En,!s||r>
0,!s],[,a,c=!1,l]=qs.find(([d])=>d.test(t))??i;return{text:t,hint:Gs(n)??a,refused:!l,passing:c,retryAfter:r,marks:o}}function Gs(n){
let{hint:e}=Object(n);return typeof e=="string"&&e?Ie(e):void 0}function $r(n,{server:e,advice:t}){if(!e&&!t)throw n;let r=x(
n);throw{outage:{...r,server:e,hint:r.hint===En?t??"Try again later":r.hint}}}function dt(n,e){let t=x(n),r=JSON.stringify(
e).slice(1,-1),o=t.text.replaceAll(e,"<result>").replaceAll(r,"<result>");return{outage:{...t,text:o}}}function P(n,e,t){
let{text:r,hint:o,errors:s,server:i="Redis"}=t,a=Object.assign(new Error(r),t.marks);return new Ce(`${i} did not ${e} ${JSON.
stringify(n)}: ${r}. ${o}.`,{lockName:n,cause:a,errors:s??[a]})}function _r(n){let{hint:e,text:t}=x(n);return e===Ir||e===
bn&&!/ 'eval/i.test(t)}function Mr(n){let{hint:e,text:t}=x(n);return e===En&&t.startsWith("ERR ")}function Dr(n){return/\bTRYAGAIN\b/.
test(x(n).text)}var Tn=new WeakMap;function Ws(n){let e=Tn.get(n);if(e)return e;let t=new Set,r=()=>{for(let s of[...t])s()},o={callbacks:t,
listener:r};return Tn.set(n,o),n.addEventListener("abort",r),o}function ut(n,e){if(n.aborted)return e(),()=>{};let{callbacks:t,
listener:r}=Ws(n);return t.add(e),()=>{!t.delete(e)||t.size||(Tn.delete(n),n.removeEventListener("abort",r))}}var fe={min:100,max:1e3,factor:1.12,jitter:.5},Qs=5;function ft(n,e,t){let r=Math.min(t.max,t.min*t.factor**(n-1));return xn(
Math.min(t.max,r*(1+t.jitter*(2*e-1))))}function xn(n){return Math.max(Qs,Number(n)||0)}var A=class{cancelled;abandon;cancel(e){this.cancelled??={reason:e},this.abandon?.(e)}};function Sn(n,e,t){let r=n.timer(
e,()=>{r=n.timer(0,t)});return{cancel:()=>r.cancel()}}function _(n,e,t,r){return new Promise((o,s)=>{if(r?.cancelled)return s(
r.cancelled.reason);let i,a=l=>{c(),s(l)},c=()=>{i?.cancel(),r?.abandon===a&&(r.abandon=void 0)};r&&(r.abandon=a);try{t(
e).then(l=>{c(),o(l)},a),r?.cancelled||(i=Sn(n,e,()=>a(new Error(`no answer within ${Math.round(e)} ms`))))}catch(l){a(l)}})}
function $e(n,e,t,r){return new Promise((o,s)=>{if(t.cancelled)return s(t.cancelled.reason);let i=l=>{c.cancel(),s(l)},a=()=>{
c.cancel(),t.abandon===i&&(t.abandon=void 0),o()},c=n.timer(e,a);t.abandon=i,r?.(a)})}var Bs={min:50,max:5e3,factor:2,jitter:1},Ks=50;function F(n,e,t){let{clock:r,commandTimeout:o,cancellation:s,began:i=r.
monotonic()}=n;return t(Ur(r,i+o,s)).catch(a=>Vs(a,n,i,e,t))}function Ur(n,e,t){return r=>_(n,Math.max(1,e-n.monotonic()),
r,t)}async function Vs(n,e,t,r,o){let{name:s,commandTimeout:i,until:a=t+i,cancellation:c,late:l,background:d}=e,{clock:u}=e,
m;try{for(let h=1;;h++){let f=x(n);if(f.steering)throw f.steering;let p=u.monotonic(),g=a-p,y=f.retryAfter!==1/0&&f.retryAfter||
0;if(!f.passing||c?.cancelled||g<y+Ks)throw P(s,r,f);l&&(m??=u.timer(Math.max(0,t+i-p),()=>{u=d??u,l()}));let w=y+Math.min(
ft(h,u.random(),Bs),(g-y)/2);await $e(u,w,c??new A).catch(()=>{});try{return await o(Ur(u,Math.min(u.monotonic()+i,a),c))}catch(T){
n=T}}}finally{m?.cancel()}}async function Ys({background:n,cleanUps:e},t,r,o){let{commandTimeout:s}=t.settings,{name:i}=t.keys,a=new A,c=F({clock:n,
name:i,commandTimeout:s,until:o,cancellation:a},"clean up after",d=>r.release(t,d)),l={until:o+s,over:()=>c,end:()=>a.cancel(
{definitive:!0,message:"given up"})};e.add(l,n.monotonic());try{await c}finally{e.delete(l)}}async function M(n,e,t){let{
background:r,emit:o,store:s}=n,{keys:i,settings:a}=e,c=r.monotonic(),l=c+a.ttl,d=Promise.all((t??s.servers??[s]).map(u=>Ys(
n,e,u,l).catch(m=>{let h=r.monotonic()-c;o?.({type:"failed",name:i.name,ms:h,attempts:1,owner:a.owner,during:"clean-up",
error:m})})));await H(a.waitUntil,d)}function H(n,e){if(!n)return e;let t=()=>{};return zs(n,new Promise(r=>{t=r})),Xs(e,
t)}async function Xs(n,e){try{return await n}finally{e()}}async function zs(n,e){try{await(typeof n=="function"?n(e):n.waitUntil(
e))}catch{}}var _e=Symbol("holdfast");function W(){return new Pe("These locks were closed.")}function jr(n){return{now:()=>n.now(),monotonic:()=>n.
monotonic(),timer(e,t){let r=n.timer(e,t);return r.unref(),r},random:()=>n.random(),randomBytes:e=>n.randomBytes(e)}}function qr(n,{mono:e,wall:t}){return Math.max(n.monotonic()-e,n.now()-t)}function me(n){return n-n/100-2}function he(n){
return Math.min(n/10,25)}var mt=class{mono=-1/0;#e=-1/0;#t;constructor(e){this.#t=e}left(){return Math.min(this.mono-this.#t.
monotonic(),this.#e-this.#t.now())}extend({mono:e,wall:t},r){let o=Math.min(e-this.#t.monotonic(),t-this.#t.now())+r;return o>
this.left()&&(this.mono=e+r,this.#e=t+r),o}};var Js={expired:"its time ran out. Take a longer ttl, use renew, or do not block the event loop",unreachable:"its time r\
an out without a reply",deleted:"its key was gone. Look for eviction, a failover or a DEL",taken:"another caller or forc\
eRelease took it","max-hold":"it was held for maxHold. Raise that, or extend()",closed:"close() was called"};function V(n,e,t,r){
let o=`The lock ${JSON.stringify(n)} was lost: ${r??Js[e]}.`;return new oe(o,{lockName:n,reason:e,result:t})}var ht=class{reason="expired";isOn;#e;#t;#n;#r;#o=1/0;#s=0;#a;constructor(e,t,r){let{renew:o,maxHold:s}=e.settings;this.#e=
e,this.#t=t,this.isOn=o,this.#r=this.#n=o?r+s:1/0}start(e,t,r){this.isOn&&(this.#o=e+Math.min(this.#e.ttl,t+r)/3),this.#c(
e,t)}extend(e){this.#r=Math.max(this.#r,e),this.#i()}cancel(){this.#a?.cancel()}#i=()=>this.#c(this.#t.monotonic(),this.#e.
left());#c(e,t){let r=this.#e,o=t-he(r.ttl);if(this.cancel(),e>=this.#r?r.lose("max-hold"):o<=0&&r.lose(this.reason),r.hasEnded)
return;e>=this.#o&&this.#d(e);let s=Math.min(o,this.#r-e,this.#o-e);this.#a=this.#t.timer(Math.max(1,s),this.#i)}async#d(e){
if(this.#o=1/0,!this.isOn)return;if(e>=this.#n){this.reason="max-hold";return}let t=this.#e,r=++this.#s;try{let o=await t.
renew();this.reason="expired",o&&t.emit({type:"renewed",attempts:r}),this.#o=this.#t.monotonic()+t.ttl/3}catch(o){this.reason=
"unreachable",t.hasEnded||t.emit({type:"failed",during:"renew",attempts:r,error:o}),this.#o=e+t.ttl/6}this.#i()}};var pt=class{#e;#t;#n=0;constructor(e){this.#e=e}take(e,t){let r=this.#t,o=r?_(e,this.#n*this.#e,()=>r).then(t,t):t();return this.#n++,
this.#t=o,o.then(this.#r,this.#r),o}#r=()=>{--this.#n===0&&(this.#t=void 0)}};var N=class n{keys;settings;token;fence;inLine;ttl;result;isFreed=!1;onEnd;#e="unconfirmed";#t;#n;#r;#o;#s;#a;#i=new A;#c;#d;#l;#u;constructor(e,t,r,{
token:o,fence:s,inLine:i}){this.#n=e,this.keys=t,this.settings=r,this.token=o,this.fence=s,this.inLine=i,this.ttl=r.ttl,
this.#o=new mt(e.clock),this.#a=new pt(r.commandTimeout),this.#r=e.clock.monotonic(),this.#s=new ht(this,e.background,this.#r)}static granted(e,{
keys:t,settings:r,token:o},s){let i={token:o,fence:s.fence,inLine:!!s.inLine},a=new n(e,t,r,i);return a.prolong(s),a}get isOfQuorum(){
return!!this.#n.store.servers}get hasEnded(){return this.#e!=="held"&&this.#e!=="unconfirmed"}get until(){return this.#o.
mono+(this.#d?this.settings.commandTimeout:0)}left(){let e=this.#o.left();return e<=0&&this.#e==="held"&&this.lose(this.#s.
reason),this.hasEnded?0:Math.max(0,e)}expiresAt(){return Math.floor(this.#n.clock.now()+this.#o.left())}usable(){return this.
left()>0||this.#e==="unconfirmed"&&!this.#n.closing}prolong(e,t=me(e.left)){let{clock:r,holds:o}=this.#n,s=this.#o.extend(
e,t);if(this.#e!=="unconfirmed")return;if(this.#e="held",s<=0){this.lose(this.#s.reason);return}let i=r.monotonic();o.add(
this,i),this.#s.start(i,s,e.left-t)}renew(){let{background:e}=this.#n,t=Math.min(this.settings.commandTimeout,this.ttl/3);
return this.#f("renew",this.ttl,{clock:e,commandTimeout:t,until:0,cancellation:this.#i})}stopRenewing(){this.#s.isOn=!1}refresh(e,t){
let{clock:r}=this.#n,{commandTimeout:o}=this.settings;return this.#f(e,t,{clock:r,commandTimeout:o})}#f(e,t,r){return this.#a.
take(r.clock,async()=>{if(!this.usable())return!1;let o=await F({name:this.keys.name,...r},e,i=>this.#n.store.extend(this,
t,i));if(!this.usable())return!1;let{outcome:s}=o;return s==="held"?this.prolong(o):s==="forced"||this.#e==="held"&&s===
"busy"?this.lose("taken"):this.lose(this.#e==="held"?"deleted":"expired"),this.left()>0})}async extend(e){if(this.#n.store.
check?.({ttl:e}),!await this.refresh("extend",e))throw this.lossError();if(this.ttl=Math.max(this.ttl,e),this.#s.extend(
this.#o.mono),!this.left())throw this.lossError();return this.expiresAt()}lose(e){if(this.hasEnded)return;let t=V(this.keys.
name,e);this.#t=t,this.#m("lost");try{this.#c?.abort(t)}catch{}this.emit({type:"lost",reason:e,error:t})}handOver(){this.#m(
"handed over")}#m(e){this.hasEnded||(this.#e=e),this.#s.cancel(),e!=="released"&&this.#i.cancel(e),this.#n.holds.delete(
this),this.onEnd?.(),this.#u?.()}over(){return this.#d??new Promise(e=>{this.#u=e})}end(){return this.#d?this.#i.cancel(
{definitive:!0,message:"given up"}):(this.lose("closed"),this.releaseQuietly(this.#n.clock.monotonic()+this.settings.commandTimeout))}keepFor(){
let{minHold:e}=this.settings;return e&&Math.max(0,Math.ceil(e-(this.#n.clock.monotonic()-this.#r)))}release(e,t){return this.#d??=
this.#h(e,t),this.#d}async#h(e,t){let r=this.left()>0,o=this.#t?.reason;if(this.#e==="handed over"||o==="deleted"||o==="\
taken")return!1;this.#m("released"),o&&(this.#i=new A);let{clock:s,background:i,cleanUps:a,store:c}=this.#n,{commandTimeout:l}=this.
settings,d=s.monotonic(),u={clock:s,name:this.keys.name,commandTimeout:l,began:d,until:e??(Number.isFinite(this.#o.mono)?
this.#o.mono:void 0),cancellation:this.#i,late:t,background:i},m=()=>(this.#i.abandon?.("given up"),F(u,"release",f=>c.release(
this,f)));a.add(this,d);let h;try{h=await this.#a.take(s,m)}catch(f){throw this.emit({type:"failed",during:"release",error:f}),
f}finally{a.delete(this)}return h==="forced"?this.#l="taken":h==="unrecorded"?this.#l="deleted":h==="gone"&&!(r&&this.#o.
left()>0)&&(this.#l="expired"),this.#l?o||this.emit({type:"lost",reason:this.#l,error:V(this.keys.name,this.#l)}):this.emit(
{type:"released"}),this.isFreed=!this.#l,this.isFreed}releaseQuietly(e){this.left();let t=this.#t?.reason;return new Promise(
r=>{let o=()=>r(t??this.#l),s=this.release(e,()=>{H(this.settings.waitUntil,s),o()}).then(o,o)})}signal(){return this.left(),
this.#c??=new AbortController,this.#t&&this.#c.abort(this.#t),this.#c.signal}lossError(){let{name:e}=this.keys;return this.
hasEnded?this.#t??V(e,"deleted",void 0,`it was ${this.#e}`):V(e,"closed")}emit(e){let{emit:t,clock:r}=this.#n,{name:o}=this.
keys;t?.({name:o,ms:r.monotonic()-this.#r,attempts:1,owner:I(this.token),...e})}};var Me="fence.7t5:",D="queue.b0v5:",De="result.qdb:",gt="shared.nla:",vn=[Me,D,De,gt],pe=({lock:n,record:e})=>[n,e,D+n],
Ue=n=>[...pe(n),gt+n.lock];function yt(n){return`holdfast:flight.${new TextEncoder().encode(n).reduce((e,t)=>(e*257+t)%2147483647,
0)}`}function J(n,e){return typeof n!="string"||/\p{Cs}/u.test(n)?!1:n.length*3<=e||new TextEncoder().encode(n).length<=
e}function wt(n,e){if(!e||!J(e,1024)||!J(n,1024))return;let t=n+e;if(!vn.some(r=>t.startsWith(r)))return{name:e,lock:t,record:Me+
t}}var qe=864e5,Zs={ms:1,s:1e3,m:6e4,h:36e5};function E(n,e,t){let r=Object.prototype.toString.call(e).slice(8,-1),o=r==="O\
bject"||r==="Array"?"an object":`of type ${r}`,s=typeof e=="string"?JSON.stringify(e):Object(e)===e?o:String(e);throw new k(
`${n} is ${s}: expected ${t}.`)}function kt(n,e,t,r,o,s){if(typeof t=="number"&&t>=r&&t<=o)return t;E(n,e,`${s} from ${r}\
 to ${o}`)}var On=n=>Number.isSafeInteger(n)||n===1/0?n:void 0;function U(n,e,t,r){let[,o,s=""]=typeof e=="string"&&/^(\d+(?:\.\d+)?) ?(ms|s|m|h)$/.
exec(e)||[],i=o?Math.round(Number(o)*Zs[s]*1e3)/1e3:e;return kt(n,e,On(i),t,r,'whole milliseconds, or "250ms", "30s", "5\
m", "1h",')}function Fe(n){let e=typeof n=="number"||typeof n=="string"?Number(n):0;return e>0&&e<1e3&&E("ttl",n,`"${n}s\
" or "${n}ms": below 1000 a bare number is ambiguous`),U("ttl",n,20,qe)}function ei(n){if(typeof n=="function")return n;
let e=ye(n,"retry",Object.keys(fe)),{min:t=fe.min}=e,r={...fe,max:Math.max(fe.max,t),...e};for(let[o,s]of Object.entries(
r)){let i=o==="factor"?1:o==="max"?t:0;kt(`retry.${o}`,s,s,i,o==="jitter"?1:qe,"a number")}return r}function ti(n,e){if(typeof(Object(
n).waitUntil??n)!="function"&&E(e,n,"a function, or an object that has it"),typeof n=="function"&&ni(n))throw new k("wai\
tUntil fails without its object: pass that, waitUntil: ctx.");return n}function ni(n){if(n.name!=="waitUntil"||!/^waitUntil\(|\[native code]/.
test(String(n)))return!1;try{return n(Promise.resolve()),!1}catch(e){return e instanceof TypeError}}var Rn=(n,e)=>(t,r)=>U(
r,t,n,e),ge=(n,e)=>(t,r)=>n(t)?t:E(r,t,e),je=ge(n=>typeof n=="boolean","a boolean"),Fr={ttl:Fe,wait:Rn(0,1/0),maxAttempts:(n,e)=>kt(
e,n,On(n),1,1/0,"a whole number"),retry:ei,commandTimeout:Rn(1,qe),renew:je,maxHold:n=>n,minHold:Rn(0,qe),fair:je,fence:je,
owner:ge(n=>J(n,256),"well-formed text of up to 256 bytes"),signal:ge(n=>n===null||typeof n.aborted=="boolean"&&typeof n.
addEventListener=="function","an AbortSignal"),waitUntil:ti,mode:ge(n=>n==="exclusive"||n==="shared",'"exclusive" or "sh\
ared"'),limit:(n,e)=>kt(e,n,On(n),1,1/0,"a whole number"),steal:je},ri={ifAvailable:je,prefix:ge(n=>J(n,1024),"a string,\
 well-formed and of up to 1024 bytes"),clock:n=>n,onEvent:ge(n=>typeof n=="function","a function")};function ye(n,e,t){let r=Object.
entries(Object(n)),o=!r.length&&Object.prototype.toString.call(n)!=="[object Object]";typeof n=="function"&&E(e,n,"an ob\
ject; a callback is the last argument of request"),(Object(n)!==n||o)&&E(e,n,"an object");let s=r.filter(([,i])=>i!==void 0);
for(let[i]of s)t.includes(i)||E(`A name in ${e}`,i,`one of ${t.join(", ")}`);return Object.fromEntries(s)}var oi={};function He(n,e=[]){
if(n===void 0)return oi;let t=ye(n,"options",[...Object.keys(Fr),...e]);for(let r in t){let o=Fr[r]??ri[r];o&&(t[r]=o(t[r],
r))}return t}function bt(n,e){let{minHold:t=0}=n,r=Math.max(n.ttl??3e4,t),{mode:o,limit:s=o==="shared"?1/0:1,steal:i=!1}=n;
if(s>1&&(i||o==="exclusive"))throw new k(`${i?"steal: true":'mode: "exclusive"'} allows one holder only: leave out limit\
 or mode.`);let a=U("maxHold",n.maxHold??Math.max(9e5,r),r,1/0);return{wait:1e4,maxAttempts:1/0,retry:fe,renew:e,fence:!0,
ifAvailable:!1,owner:void 0,waitUntil:void 0,...n,ttl:r,minHold:t,maxHold:a,limit:s,steal:i,commandTimeout:Math.min(n.commandTimeout??
5e3,r),recordTtl:r+(a===1/0?qe:a)+36e5}}function Et(n,{retry:e},t){return typeof e=="function"?e(n):ft(n,t.random(),e)}function Hr(n,e){
let t=wt(n,e);if(t)return t;let r="text of 1 to 1024 bytes";(typeof e!="string"||!e)&&E("The name",e,`${r}, such as "inv\
oice:42"`),J(e,1024)||E("The name",e,`well-formed ${r}`),E("The name",e,`one that after the prefix does not start with ${vn.
join(" ")}`)}var Gr=10,Z=class{keys;settings;waits;began;until;plain=!1;askTime=!1;longestPause=1/0;#e;#t;#n;#r=new A;#o;#s=0;#a=0;#i;#c;#d;#l;#u;#f=-1/0;#m=1/0;#h;#p=!1;constructor(e,t,r,o,s=e.
store){this.#e=e,this.#t=s,this.keys=t,this.settings=r,this.#n=o,this.waits=!o&&r.wait>0,this.began=e.clock.monotonic(),
this.until=this.began+(this.waits?r.wait:r.commandTimeout)}get token(){return this.#i?.token??""}run(){return this.#e.waits.
add(this,this.began),this.#o=this.#k(),this.#o}over(){return this.#o??Promise.resolve()}end(){this.#r.cancel(W())}wake(){
this.#p=!0,this.#h?.()}pause(){return Et(this.#s,this.settings,this.#e.clock)}async#k(){let{signal:e}=this.settings,t=e&&
ut(e,()=>this.#r.cancel(e.reason)),r;try{for(let{began:o}=this;;o=this.#e.clock.monotonic()){let s=await this.#x(o);if(r=
s?.outcome,r==="granted"||r==="served")return s;if(!await this.#O(o,s))break}}finally{t?.(),this.#e.waits.delete(this);let o=this.#t.
leave?.(this),s=this.#a?o:void 0,i=r==="served"?this.#i?.maybeGranted:this.#b();r!=="granted"&&(s||i)&&this.#g(s)}if(!(this.#l&&
this.#n))throw this.#l?this.#A(this.#l):this.#w()}#b(){return!!this.#i?.maybeGranted||this.#a>0&&(!!this.#r.cancelled||!!this.#l&&
this.settings.fence&&this.waits)}#g(e=this.#t.leave?.(this)){let{keys:t,settings:r,token:o}=this;this.#d={keys:t,settings:r,
token:o,address:e},o&&M(this.#e,this.#d),this.#i=void 0}#E(e){let t=this.#e;this.#d?.token===e&&!t.closing&&!t.store.servers&&
M(t,this.#d)}#T=e=>{let{clock:t}=this.#e,r=this.#i,o=this.#a?t.monotonic():this.began,s=Math.max(1,Math.min(this.settings.
commandTimeout,this.until-o));return _(t,s,a=>{this.#a++,r.maybeGranted=!0;let c=e(a);return this.#c=c,c},this.#r)};#x(e){
let{tokens:t}=this.#e,{settings:r}=this;this.#i?.isSpent?.()&&(this.#i.maybeGranted&&this.#g(),this.#i=void 0),this.#p=!1;
let o=this.token||t.mint(r.owner,this.#t.tag,r.limit),s=!!this.#i?.maybeGranted,i={token:o,maybeGranted:s};this.#i=i,this.#s++,
this.plain=this.#s===1&&!r.fence&&r.maxAttempts>1,this.askTime=this.waits&&this.#f<=e;let a=this.#a;return this.#t.acquire(
this,this.#T).then(c=>(i.maybeGranted=s,this.#v(c,i,e)),c=>this.#S(c,i,s,this.#a-a))}#S(e,t,r,o){if(o&&this.#c?.then(()=>this.#E(
t.token),()=>{}),this.#r.cancelled)throw this.#r.cancelled.reason;let s=x(e);if(t.maybeGranted=r||!s.givesBack&&(!s.refused||
o>1),s.givesBack&&(t.isSpent=()=>!0),s.steering)throw s.steering;if(this.#R(s),!s.passing||s.retryAfter===1/0)throw this.#w()}#v(e,t,r){
let{clock:o}=this.#e,{ttl:s}=this.settings,i=o.monotonic();if(this.#m=Math.min(this.#m,i-r),e.outcome==="granted"){if(e.
left=Math.min(e.left,s),me(e.left)-Math.max(i-e.mono,o.now()-e.wall)>he(s))return this.#y("acquired"),e;let{server:a,advice:c="\
Take a longer ttl, or do not block the event loop"}=this.#e.store.transport??{};return this.#u={...x("the grant was late"),
server:a,hint:c},this.#g(),{...e,outcome:"spent"}}return t.isSpent=e.isSpent,e.outcome==="spent"&&!e.isSpent&&(this.#i=void 0),
e.outcome==="spent"||e.outcome==="served"||(this.#l||this.#y("waiting"),this.#l=e,e.left>=0&&(this.#f=i+e.left+1)),e}#R(e){
let t=this.#e.clock.monotonic()>=this.until-1;if(this.#u&&t&&!e.refused)return;let r=t&&this.waits&&this.settings.wait<this.
settings.commandTimeout;this.#u=r?{...e,hint:`${e.hint}; the wait was shorter than its answer`}:e}async#O(e,t){let{clock:r}=this.#e,
{maxAttempts:o,commandTimeout:s}=this.settings,i=r.monotonic(),a=this.until-Gr-(this.#m===1/0?0:this.#m);if(!this.waits||
this.#a>=o||i>=this.until-Gr||e>=a)return!1;if(t?.outcome==="spent"&&!t.isSpent)return!0;let c=!t&&this.#u?.retryAfter;if(c)
return i+c>a?!1:(await $e(r,Math.min(c*(1+r.random()),a-i),this.#r),!0);let l=this.#i?.isSpent?.()?2*r.random()*Math.min(
i-e,s):0,d=xn(t?.pause??Math.min(this.pause(),this.longestPause))+l;return this.#f>e&&(d=Math.min(d,Math.max(this.#f-i,1))),
!this.#p&&a>i&&await $e(r,Math.min(d,a-i),this.#r,u=>{this.#h=u}),this.#h=void 0,!0}#y(e){let{emit:t,clock:r}=this.#e,{owner:o}=this.
settings;t?.({type:e,name:this.keys.name,ms:r.monotonic()-this.began,attempts:this.#a,owner:o})}#w(){let{emit:e,clock:t}=this.#e,
{name:r}=this.keys,o=P(r,"grant",this.#u??x("no usable answer")),s=t.monotonic()-this.began;return e?.({type:"failed",name:r,
ms:s,attempts:this.#a,owner:this.settings.owner,during:"acquire",error:o}),o}#A({owner:e,neverExpires:t}){let{clock:r,holds:o}=this.#e,
{lock:s,name:i}=this.keys,{wait:a,maxAttempts:c}=this.settings,l=this.#a,d=Math.round(r.monotonic()-this.began),u=e?` by\
 ${JSON.stringify(e)}`:"",m=a>0&&l>=c,h=a>=100&&!m?` for all of ${d} ms`:"",f=m?`maxAttempts: ${c} ended the wait. Raise\
 it`:"Raise wait",p=`${JSON.stringify(i)} was held${u}${h}. ${f}, or try again later.`;return t&&(p+=" Its key has no ex\
piry: perhaps data of your application. Take another name or prefix."),a>0&&a<100&&(p+=' Numbers are milliseconds: for s\
econds write "5s".'),[...o].some(g=>g instanceof N&&g.keys.lock===s&&g.left()>0)&&(p+=" This process holds it: inside it\
s callback a call waits for itself."),new re(p,{lockName:i,waited:d,attempts:l,holder:e||void 0})}};async function An(n,e,t){let r=e.monotonic()+t;for(let o=t;n.size&&o>0;o=r-e.monotonic())await _(e,o,()=>Promise.allSettled(
[...n].map(i=>i.over()))).catch(()=>{})}async function Ln(n){await Promise.all([...n].map(e=>e.end()))}async function Wr({
store:n,clock:e,waits:t,holds:r,cleanUps:o},s,i){await Ln(t),await An(t,e,i),n.close?.(),await An(r,e,s),await Ln(r),await An(
o,e,i),await Ln(o)}var Br=({token:n})=>$(n)>1?"shared":"exclusive",j=Symbol("hold"),Qr={remaining:n=>n.left(),extend:async(n,e)=>n.extend(e===
void 0?n.ttl:Fe(e)),verify:n=>n.refresh("verify"),release:n=>n.release(),[Symbol.asyncDispose]:async n=>{await n.releaseQuietly()},
handOver(n){if(!(n instanceof N))throw new k("A lease of several names cannot be handed over.");if(!n.usable())throw n.lossError();
n.handOver();let{keys:e,token:t,fence:r,ttl:o,inLine:s,settings:i}=n;return{name:e.name,token:t,fence:r,ttl:o,minHold:n.
keepFor(),fair:s||!!i.fair}},toJSON:n=>({name:n.keys.name,owner:I(n.token),mode:Br(n),expiresAt:n.expiresAt()})},Pn=class n{static{
for(let e of Reflect.ownKeys(Qr)){let t=Qr[e];Object.defineProperty(n.prototype,e,{configurable:!0,get(){let r=this[j]();
return(...o)=>t(r,...o)},set(r){Object.defineProperty(this,e,{value:r,writable:!0,configurable:!0})}})}}constructor(e){Object.
defineProperty(this,j,{value:()=>e})}get name(){return this[j]().keys.name}get names(){let{names:e,keys:t}=this[j]();return e??
[t.name]}get token(){return this[j]().token}get owner(){return I(this[j]().token)}get mode(){return Br(this[j]())}get fence(){
let{fence:e,keys:t}=this[j]();if(e)return e;throw new k("This lease has no fence: the lock was taken with fence: false.",
{lockName:t.name})}get expiresAt(){return this[j]().expiresAt()}get held(){return this[j]().left()>0}get signal(){return this[j]().
signal()}};function Ge(n){return new Pn(n)}var Kr=n=>Object(n)[j]?.(),Cn;function Tt(n){let e=Ge(n);return!n.settings.renew||
!globalThis.FinalizationRegistry||(Cn??=new FinalizationRegistry(t=>t.stopRenewing()),Cn.register(e,n,n),n.onEnd=()=>Cn?.
unregister(n)),e}var we=class{size=0;#e;#t;add(e,t){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=t-6e4&&
this.#n(o)}this.#n(e)}#n(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.size++}delete(e){
let{list:t,before:r,after:o}=e;t===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=e.after=void 0,this.
size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}};function xt({clock:n},{commandTimeout:e},t,r,o){return F({clock:n,name:t,commandTimeout:e},r,o)}async function Nn(n,e,t){
let{name:r}=t,o=await xt(n,e,r,"report on",p=>n.store.query({keys:t,settings:e},p)),{outcome:s,left:i,owner:a,fence:c,waiters:l,
holders:d=[]}=o,u=s==="free"?0:i<0?1/0:i,m=d.filter(([p])=>p[0]!==".").map(([p,g])=>({owner:I(p),fence:c,remaining:g,mode:"\
shared"}));s==="held"&&m.push({owner:a||void 0,fence:c,remaining:u});let h=m.length>0,f={name:r,held:h,kept:!h&&s!=="fre\
e",holders:m,remaining:u};return(l||e.fair&&l!==void 0)&&(f.waiting=l),f}async function*Vr(n,e,t){let r=new Set,o=s=>xt(
n,e,t,"list",i=>i(s));for await(let s of n.store.scan(t,o)){let i=wt(t,s.slice(t.length));if(!i||r.has(s))continue;r.add(
s);let a=await Nn(n,e,i);a.remaining&&(yield a)}}async function Yr(n,e,t){let{store:r,clock:o,tokens:s}=n,{name:i}=t,a={
...e,fence:!0},c={keys:t,settings:a,token:s.mint(a.owner,r.tag)},l=o.monotonic();try{for(let d=1;;d++){let u=await xt(n,
a,i,"free",h=>r.force(c,h));if(u==="granted")break;if(u!=="busy")return!1;let m=Math.round(o.monotonic()-l);if(n.closing||
m>=a.commandTimeout){let h=`${JSON.stringify(i)} went from holder to holder for all of ${m} ms. Stop them first.`;throw new re(
h,{lockName:i,waited:m,attempts:d})}}return await xt(n,a,i,"free",d=>r.release(c,d)),!0}catch(d){throw n.closing||M(n,c),
d}}function q(n){return{mono:n.monotonic(),wall:n.now()}}var si=/^(0|[1-9]\d{0,15})$/;function We(n){let e=typeof n=="strin\
g"&&si.test(n)?Number(n):n;return Number.isSafeInteger(e)&&e>=0?e:Number.NaN}function ii(n){let e=We(n);return e===1?["f\
reed",-1,"","="]:e>1e15?["granted",Number.MAX_SAFE_INTEGER,e,"="]:n}function Xr(n,{outcomes:e,texts:t,counted:r,timed:o},{
mono:s,wall:i}){let a=Array.isArray(n)?n:ii(n);if(!Array.isArray(a)||!e.includes(a[0]))throw L(n);let[c,l,d,u,m=0]=a,h=t?.[c]??
"owner",f=l===-1||l==="-1"?-1:We(l),p=d===""?void 0:We(d),g=r?.includes(c);if(!(a.length===(g?5:4)&&typeof u=="string"&&
u[0]==="="&&f>=-1&&(p??1)>0&&We(m)>=0))throw L(h==="result"?[c]:n);let w={outcome:c,left:f,fence:p,owner:void 0,mono:s,wall:i};
return w[h]=u.slice(1),g&&(w.waiters=We(m)),c===o?{...w,fence:void 0,serverTime:p}:w}function In(n){let e=t=>typeof t=="\
string"&&t[0]==="=";if(!Array.isArray(n)||!n.every(e))throw L(n);return n.map(t=>t.slice(1))}function L(n){return new Error(
`not an answer: ${Ie(`${JSON.stringify(n)}`).slice(0,80)}`)}var ee=`sub(1, ${23})`,$n="find('^%??t[%w_-]+:')",St=`sub(${24}, ${25}) == ':0'`,R=`
local call, lock, record = redis.call, KEYS[1], KEYS[2]
local id = token:${ee}

local function reply(outcome, left, fence, value)
  local owner, label
  if value then owner, label = value:match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$') end
  return { outcome, left or -1, fence or '', '=' .. (owner and #owner == ${23} and label or '') }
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

-- Writes for a token that has the lock. On a full server PEXPIRE needs no memory, so it comes first.
local function write(key, value, ttl)
  if redis.pcall('SET', key, value, 'PX', ttl).err then
    call('PEXPIRE', key, ttl)
    call('SET', key, value, 'PX', ttl)
  end
end
`,_n=`
if not held or held == token or held == '?' .. token then
  local left, fence = ttl, ''
  if held == token then left = call('PTTL', lock) end
  if record_ttl ~= '' then
    local last, entries, mark = read_record()
    if mark and not (held and mark == '+') then return reply('spent') end
    fence = mark and last or record_grant(id, entries, record_ttl, next_fence(last, call('TIME')))
  end
  if held == '?' .. token then write(lock, token, ttl) elseif not held then call('SET', lock, token, 'PX', ttl) end
  return reply('granted', left, fence)
end
`,Mn=`${_n}
return reply(held:${$n} and 'relayed' or 'busy', wants_time == '1' and call('PTTL', lock), '', held)`,ke=`
local token, ttl, record_ttl, wants_time = unpack(ARGV)
${R}
-- The first request of a wait usually finds the lock free: SET NX saves a billed command. Polls and tries usually do no\
t.
if wants_time == '1' and record_ttl ~= '' and (redis.pcall('SET', lock, token, 'NX', 'PX', ttl) or {}).ok then
  local ok, fence = pcall(function()
    local last, entries, mark = read_record()
    return not mark and record_grant(id, entries, record_ttl, next_fence(last, call('TIME')))
  end)
  if ok and fence then return reply('granted', ttl, fence) end
  call('DEL', lock)
end
local held = call('GET', lock)
${Mn}`,zr=`
if type(redis.pcall('PEXPIRE', lock, ttl, 'GT')) == 'table' then
  local left = call('PTTL', lock)
  if left >= 0 and left < tonumber(ttl) then call('PEXPIRE', lock, ttl) end
end
`,be=`
local token, ttl = unpack(ARGV)
${R}
local held = call('GET', lock)
if held == token or held == '?' .. token then
  if ttl ~= '' then ${zr} end
  -- A process of ab04b0e begins before it has confirmed the lock. A full server may refuse that to verify().
  if held ~= token then redis.pcall('SET', lock, token, 'KEEPTTL') end
  return reply('held', ttl ~= '' and ttl or call('PTTL', lock))
end
local mark = record and select(3, read_record())
return reply(mark == '!' and 'forced' or held and held ~= '.' .. token and 'busy' or 'gone', -1, '', held)`,vt=`
local token, ttl, record_ttl, fence = unpack(ARGV)
${R}
if call('GET', lock) ~= token then return reply('gone') end
${zr}
local last, entries = read_record()
if (tonumber(last) or 0) < tonumber(fence) then
  call('SET', record, fence .. entries, 'PX', math.max(call('PTTL', record), record_ttl))
end
return reply('held', ttl)`,Y=`
local token, keep_for, record_ttl = unpack(ARGV)
${R}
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
return reply(#entries < 192 and 'unrecorded' or 'gone')`,Qe=`
local token, result_ttl, result = ARGV[1], unpack(ARGV, #ARGV - 1)
if redis.call('GET', KEYS[1]) == token then
  local reason = redis.pcall('SET', KEYS[#KEYS], result, 'PX', result_ttl).err
  if reason then
    redis.call('DEL', KEYS[#KEYS])
    return { 'refused', -1, '', '=' .. reason }
  end
end
`,Dn=`
if held:${St} then
  local hash = 0
  for at = 1, #KEYS[1] do hash = (hash * 257 + KEYS[1]:byte(at)) % 2147483647 end
  redis.pcall('PUBLISH', ('holdfast:flight.%d'):format(hash), 'ended')
end
`,Ee=`
local token, ttl, record_ttl, expected = unpack(ARGV)
${R}
local held = call('GET', lock)
local last, entries = read_record()
if held == token then return reply('granted', call('PTTL', lock), last) end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end
write(lock, token, ttl)
${Dn}
local mark, old = held:match('^([.?]?)(t[%w_-]+)')
if old and #old == ${23} then
  local at = entries:find(old, 1, true)
  if at then entries = entries:sub(1, at - 2) .. entries:sub(at + ${23}) end
  entries = (mark == '.' and '.' or '!') .. old .. entries:gsub('%+', '.', 1)
end
local fence = record_grant(id, entries, record_ttl, next_fence(last, call('TIME')))
return reply('granted', ttl, fence)`,Te=`
local wants_value, token = ARGV[1], ''
${R}
local held = call('GET', lock)
local function answer()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if wants_value == '1' then return { 'held', left, '', '=' .. held } end
  if held:byte() == 46 then return reply('kept', left) end
  local fence = held:match('^t(%d+):$')
  if fence then return reply('shared', left, fence) end
  id = held:gsub('^%?', ''):${ee}
  local last, _, mark = read_record()
  return reply('held', left, #id == ${23} and mark == '+' and last, held)
end
local found = answer()
if KEYS[3] then found[5] = call('ZCOUNT', KEYS[3], '0', '1000000000000') end
return found`,ae=`
local cursor, pattern = unpack(ARGV)
local page = redis.call('SCAN', cursor, 'MATCH', pattern, 'COUNT', '100', 'TYPE', 'string')
local answer = { '=' .. page[1] }
for i, key in ipairs(page[2]) do answer[i + 1] = '=' .. key end
return answer`;var Zr={outcomes:["freed","granted","gone","forced","unrecorded"]},ai={outcomes:[...Zr.outcomes,"refused"],texts:{refused:"\
reason"}},xe=class{transport;clock;#e=e=>$r(e,this.transport);constructor(e,t){this.transport=e,this.clock=t}run(e,t,r,o,s){
let i=q(this.clock);return e(()=>this.transport.eval(t,o,s)).then(a=>Xr(a,r,i),this.#e)}list(e,t,r,o){return e(()=>this.
transport.eval(t,r,o)).then(In,this.#e)}set({keys:e,token:t,settings:r},o){let{mono:s,wall:i}=q(this.clock);return o(()=>this.
transport.set(e.lock,t,{nx:!0,px:r.ttl})).then(a=>{if(a!==null){if(a!=="OK")throw L(a);return{outcome:"granted",left:r.ttl,
fence:void 0,mono:s,wall:i}}},this.#e)}release(e,t,r,o,s){let i=a=>{if(!a)return this.run(s,e,Zr,r,o);let{value:c,ttl:l}=a,
d=[...r,De+t.keys.lock];return this.run(s,Qe+e,ai,d,[...o,`${l}`,c]).then(u=>{if(u.outcome==="refused")throw{message:u.reason,
definitive:!0};return u}).catch(async u=>{let m=dt(u,c),{outage:h}=m;if(!h.refused||h.passing)throw m;let f=await i(a.instead);
return a.refused?.(h),f})};return i(t.result?.())}async*scan(e,t){let r=`${e.replace(/[\\*?[\]^-]/g,"\\$&")}*`;for(let o of this.
transport.nodes?.()??[this.transport]){let s="0";do{let i=await t(()=>ci(o,e,[s,r]).catch(this.#e));s=i.shift(),yield*i}while(s!==
"0")}}};async function ci(n,e,t){try{return Jr(await n.eval(ae,[],t))}catch(r){if(!Mr(r))throw r;return n.eval(ae,[e],t).
then(Jr,()=>{throw r})}}function Jr(n){let e=In(n);if(!e.length)throw L(n);return e}var Se=1e3,li=3e4,eo=1e4,Rt=class{transport;background;shared=new Map;#e;#t=!1;constructor(e,t,r){this.transport=e,this.
background=t,this.#e=r}listen(e,t){let r=this.shared.get(e)??new Un(this,e);return this.transport.sharesProcess&&this.shared.
set(e,r),r.add(t),r}report({keys:{name:e},settings:{owner:t},began:r},o){if(o&&!this.#t){let s=this.background.monotonic()-
r,i={...x(o),server:this.transport.server},a=P(e,"wake the callers that wait for",i);this.#e?.({type:"failed",name:e,ms:s,
attempts:1,owner:t,during:"acquire",error:a})}this.#t=!!o}close(){for(let e of this.shared.values())e.close()}},Un=class{name;isSubscribed=!1;#e;#t=new Set;#n;#r=!1;#o=-1/0;#s;constructor(e,t){
this.#e=e,this.name=t}get heartbeat(){return this.isSubscribed&&this.#e.transport.wakeups?.interval||Se}add(e){this.#t.add(
e)}delete(e){let{transport:t,background:r}=this.#e;!this.#t.delete(e)||this.#t.size||(!t.sharesProcess||!(this.#n||this.#r)?
this.close():this.#s??=r.timer(li,()=>this.close()))}subscribe(e){this.#a(),!this.#n&&this.#e.background.monotonic()>=this.#o&&
this.#c(e)}resubscribe(e){let{transport:t,background:r}=this.#e,o=r.monotonic();!this.isSubscribed||!t.sharesProcess||o<
this.#o||(this.#o=o+eo,this.#i(!0),this.#c(e))}close(){this.#a(),this.#i(),this.#r=!1,this.#t.size||this.#e.shared.delete(
this.name)}#a(){this.#s?.cancel(),this.#s=void 0}#i(e){this.#n?.(e),this.#n=void 0,this.isSubscribed=!1}#c(e){let t=this.#e,
r=()=>{};this.#n=r;let o=s=>{for(let i of this.#t)i(s)};t.transport.wakeups?.listen(this.name,o,e.keys.lock).then(s=>{if(this.#n!==
r)return s();this.#n=s,this.isSubscribed=!0,this.#r=!1,t.report(e),o("")},s=>{this.#n===r&&(this.#i(),this.#r&&(this.#o=
t.background.monotonic()+eo),this.#r=!0,t.report(e,s))})}};var Ot=class{address;channel;#e;#t=new Map;#n=new Map;constructor(e,t){this.#e=e,this.address=t}expect(e){this.#e.shared.
has(this.address)&&this.#r(e)}#r(e){this.#t.size||(this.channel=this.#e.listen(this.address,this.#o)),this.#t.set(e.id,e)}seat(e){
let{lock:t}=e.candidate.keys,r=this.#n.get(t)??{waiters:new Set};this.#n.set(t,r),r.waiters.add(e),this.#r(e),this.channel.
subscribe(e.candidate),this.first(t)===e&&(r.heartbeat?.cancel(),r.heartbeat=this.#e.background.timer(this.channel.heartbeat,
()=>{r.heartbeat=void 0,this.first(t)?.candidate.wake()}))}first(e){return this.#n.get(e)?.waiters.values().next().value}leave(e){
if(!this.#t.size||!this.#t.delete(e.id))return;this.#t.size||this.channel.delete(this.#o);let{lock:t}=e.candidate.keys,r=this.#n.
get(t),o=this.first(t)===e;!r?.waiters.delete(e)||!o||(r.waiters.size||(r.heartbeat?.cancel(),this.#n.delete(t)),(!r.heartbeat||
!this.channel.isSubscribed)&&this.first(t)?.candidate.wake())}wake(e){let t=this.#t.get(e);return t?.candidate.wake(),t}#o=e=>{
let t=this.wake(e.split(" ")[0]);if(t&&(t.hasHeard=!0),!e)for(let r of this.#n.keys())this.first(r)?.candidate.wake()}};var Be=`
local line, place = KEYS[3], address .. ' ' .. token
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local last, entries, mark = read_record()

-- Removes a place, and the address of a polling caller. The key goes with the last place.
local function leave(place, id)
  if call('ZREM', line, place, id) > 0 and redis.pcall('ZCOUNT', line, '0', '1000000000000') == 0 then call('DEL', line)\
 end
end

-- Returns the first waiter. Removes the places before it: those that have lapsed, and those of spent tokens. Gives up
-- after 200, as a long line would keep the server busy.
local function first()
  for _ = 1, 200 do
    local place = call('ZRANGE', line, '0', '0')[1] or ''
    local address, token = place:match('^(%S+) (.*)$')
    if not token then return end
    local id, left = token:${ee}, math.floor((call('ZSCORE', line, address) or 0) - now)
    -- No place lasts for more than 11 s, unless the server's clock was set back.
    if left > 0 and left < 12000 and not entries:find(id, 1, true) then
      return { place = place, address = address, token = token, id = id, left = left }
    end
    leave(place, id)
  end
end

-- Publishes the waiter's id. Processes of ab04b0e need the fence behind it.
local function wake(waiter, more)
  if waiter and waiter.address ~= waiter.id then redis.pcall('PUBLISH', waiter.address, waiter.id .. more) end
end

-- Hands the lock to the first waiter, unless that is this caller. Returns the lock's new value. The ? reserves the lock\

-- until the waiter requests it: otherwise a caller that releases and asks again would always be first. It expires with
-- the waiter's place, so the longer a waiter has been dead, the less it delays the others.
local function hand_on()
  local waiter = first()
  if not waiter or waiter.token == token then return end
  leave(waiter.place, waiter.id)
  local fence = record_grant(waiter.id, entries, record_ttl, next_fence(last, time))
  call('SET', lock, '?' .. waiter.token, 'PX', waiter.left)
  wake(waiter, ' ' .. fence)
  return '?' .. waiter.token
end
`,jn=`
if place_ttl == '' then return reply('busy', left, '', held) end
-- Needs no memory, so it comes first.
call('PEXPIRE', line, '60000')
-- Without the fraction a release of d8d891c passes over a subscriber that PUBLISH does not count.
call('ZADD', line, ('%.2f'):format(now + place_ttl + (address == id and 0 or 0.25)), address)
local ahead = call('ZRANK', line, place)
if not ahead then
  call('ZREMRANGEBYSCORE', line, '1000000000001', ('%.0f'):format(now))
  -- A newcomer goes to the end, whatever the clock says. A waiter that lost its place goes back to when its call began.\

  local back = waited == '' and call('ZREVRANGEBYSCORE', line, '1000000000000', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]\

  call('ZADD', line, ('%.0f'):format(math.max((back or 0) + 1, now - 1700000000000 - (tonumber(waited) or 0))), place)
  ahead = call('ZRANK', line, place)
  if ahead == 0 then call('PEXPIRE', line, '60000') end
end
if held:byte() == 63 then return { 'handed', left, '', '=' .. held, ahead } end
local answer = reply((ahead > 0 or held:byte() == 46 or held:${$n}) and 'waiting' or 'watch', left, '', held)
answer[5] = ahead
return answer`,to=`
local function grant_at_once(token, ttl, ...)
  local text, id = redis.call('GET', KEYS[2]) or '', token:${ee}
  if text ~= '' and (text:byte(17) ~= 43 or text:find(id, 1, true)) then return end
  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, 16)) or 0) then return end
  if ... then redis.call('ZREM', KEYS[3], ...) end
  local entries = id .. text:sub(17, 184):gsub('%+', '.', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '+' .. entries, 'PX', record_ttl)
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`,At=`
local token, ttl, record_ttl, address, place_ttl, waited, fair = unpack(ARGV)
${to}
local held, may_pass = redis.call('GET', KEYS[1]), waited == '' and fair == ''
local fence = not held and may_pass and grant_at_once(token, ttl)
if fence then return fence end
${R}
if held or may_pass then ${_n} end
${Be}
if mark then
  leave(place, id)
  return reply('spent')
end
held = held or hand_on()
if not held then
  leave(place, id)
  local fence = record_grant(id, entries, record_ttl, next_fence(last, time))
  call('SET', lock, token, 'PX', ttl)
  return reply('granted', ttl, fence)
end
local left = call('PTTL', lock)
${jn}`,Ke=`
local token, keep_for, record_ttl, address, next_token, next_ttl = unpack(ARGV)
${to}
local held = redis.call('GET', KEYS[1])
local ours = held == token or held == '?' .. token
local frees = ours and keep_for == '0'
if ours then ${Dn} end
if frees then
  local first, second = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))
  if not first then return redis.call('DEL', KEYS[1]) end
  -- The reply grants the lock to a waiter of this process, which saves a message and a round trip.
  local here = address .. ' '
  local fence = first == here .. (next_token or '') and grant_at_once(next_token, next_ttl, first, here .. token)
  if fence then
    if not (second or ''):find(' ', 1, true) then redis.call('DEL', KEYS[3]) end
    return fence
  end
end
${R}${Be}
-- After minHold, or when the first waiter gives up, no release may follow: the next one has to learn when the lock expi\
res.
local wakes = not frees and (ours or call('ZRANK', line, place) == 0)
leave(place, id)
if frees and hand_on() then return 1 end
if wakes then wake(first(), '') end
${Y}`;var no=`
local held = call('GET', lock)
local shares = held and held:match('^t(%d+):$')
local ends = tonumber(call('ZSCORE', holders, token))

local function ms(number) return ('%.0f'):format(number) end

-- A shared lock lives as long as its last holder.
local function set_expiry()
  local last = math.ceil(call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2] or now)
  if shares and last > now then call('PEXPIRE', lock, ms(last - now)) end
  call('PEXPIRE', holders, ms(math.max(0, last - now) + 20000))
end
`,ro=`
local holders = KEYS[4]
${no}
-- Usually nobody waits.
if call('PTTL', line) < 0 then
  first = function() end
  leave = first
end

-- Removes expired tokens: some callers never release, others never confirm.
local function forget() call('ZREMRANGEBYSCORE', holders, ms(20000 - now), ms(now - 20000)) end

local function inside() return call('ZCOUNT', holders, '(' .. ms(now), '+inf') end

local function limit_of(other)
  local limit = other:match('^t[%w_-]+:([%d*]+)')
  return limit == '*' and math.huge or tonumber(limit) or 0
end

-- Lets in the first waiters that share, as far as their limits allow. Up to 64, as each of them lets in more when it
-- begins. True if no waiter is left that goes before this caller.
local function admit()
  for _ = 1, 64 do
    local waiter = first()
    if not waiter or waiter.token == token then return true end
    local is_new = not call('ZSCORE', holders, waiter.token)
    if is_new and inside() >= limit_of(waiter.token) then return end
    leave(waiter.place, waiter.id)
    if is_new then
      call('ZADD', holders, ms(now + waiter.left) .. '.5', waiter.token)
      wake(waiter, ' ' .. shares)
    end
  end
end
`,Lt=`
local token, ttl, record_ttl, address, place_ttl, waited, fair = unpack(ARGV)
${R}${Be}${ro}
local function enter(alone)
  if not ends or ends % 1 > 0 then
    forget()
    ends = now + ttl
    call('ZADD', holders, ms(ends), token)
  end
  leave(place, id)
  if alone and not first() then call('PEXPIRE', holders, ms(ttl + 20000))
  else
    admit()
    set_expiry()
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

if held == '?' .. token then
  -- Needs no memory, so it comes first.
  call('PEXPIRE', lock, ttl)
  return open(mark == '+' and last or record_grant(id, entries, record_ttl, next_fence(last, time)))
end
if shares and ends and ends > now then return enter() end
if ends or mark then
  leave(place, id)
  return reply('spent')
end
held = held or (waited ~= '' or fair ~= '') and hand_on()
if not held then return open(record_grant(id, entries, record_ttl, next_fence(last, time))) end
local left, limit = call('PTTL', lock), limit_of(token)
if shares then
  if admit() and inside() < limit then return enter() end
  set_expiry()
  -- The lock has room again when this holder's time ends.
  local full = inside() >= limit and call('ZRANGE', holders, ms(-limit), ms(-limit), 'WITHSCORES')
  if full then left = math.floor(full[2] - now) end
end
${jn}`,Ct=`
local token, ttl = ARGV[1], tonumber(ARGV[2])
${R}
local holders = KEYS[2]
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
${no}
local lives = ends and ends > now
if not lives or not shares then return reply(held and (lives and 'forced' or 'busy') or 'gone') end
if ttl and ends < now + ttl then
  call('ZREM', holders, '')
  call('ZADD', holders, ms(now + ttl), token)
  set_expiry()
end
return reply('held', ttl or math.floor(ends - now))`,Pt=`
local token, keep_for, record_ttl, address = unpack(ARGV)
${R}${Be}${ro}
local lives = ends and ends > now
local frees = held == '?' .. token or shares and lives
local lost, keeps = not frees and ends and (lives or ends % 1 == 0.25), keep_for ~= '0'
local was_first = call('ZRANK', line, place) == 0
forget()
leave(place, id)
call('ZADD', holders, lost and ms(1 - now) .. '.75' or ms(-now), token)
if frees and shares and keeps then call('ZADD', holders, ms(now + keep_for), '.' .. token) end
if frees and not (shares and inside() > 0) then
  if not hand_on() then call('DEL', lock) end
  call('PEXPIRE', holders, '20000')
else
  if frees then admit() end
  if keeps or was_first then wake(first(), '') end
  set_expiry()
end
return reply(frees and 'freed' or ends and not lost and 'gone' or lost and held and 'forced' or 'unrecorded')`,Nt=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '1000')\

local answer = {}
for i = 1, #found, 2 do answer[#answer + 1] = ('=%.0f %s'):format(math.floor(found[i + 1] - now), found[i]) end
return answer`;var qn=5e3,di=50,ui=15,It=class{next=0;#e;#t;#n=0;#r;constructor(e){this.#e=e,this.#r=e.began}after(e,t){let{fair:r}=this.#e.
settings,o=r&&e?qn:this.#e.pause(),s=Math.min(r?this.#o(e,t):this.#s(e,t),o,this.next+Se);return this.next=Math.max(0,Math.
ceil(2*s)||0),s}#o(e,t){this.#t??=e;let[r,o]=[this.#t-e,t-this.#e.began];return(.7*e||.25)*(r>0?o/r:Math.max(di,o))}#s(e,t){
return e<this.#n&&(this.#r=t),this.#n=e,Math.max(ui*(e+1),(t-this.#r)/4)}};var oo=3*Se,fi=11e3,Ve=class{candidate;token;id;room;address;hasHeard=!1;grant;#e;#t=-1/0;constructor(e,t){this.candidate=
e,this.token=e.token,this.id=S(this.token),this.room=t,this.address=t?.address??this.id}request(e,t){let{settings:r,began:o,
hasQueued:s}=this.candidate,i=this.room?oo:Math.min(oo+(this.#e?.next??0),fi);return[this.token,`${r.ttl}`,`${r.recordTtl}`,
this.address,t?`${i}`:"",s?`${Math.round(e-o)}`:"",r.fair?"1":""]}queued({outcome:e,left:t,waiters:r=0},o){let{candidate:s,
room:i}=this;s.hasQueued=!0,s.longestPause=Se,i?.seat(this);let a=!r||!i||i.first(s.keys.lock)===this,c=a&&t>=0&&(!r||e===
"handed")?t+1:1/0,l=i?.channel.isSubscribed&&e!=="watch";return this.#t=l?o+c-1:-1/0,this.#e??=new It(s),Math.min(a&&!l?
this.#e.after(r,o):Math.max(qn,i?.channel.heartbeat??0),c)}granted(e){!this.hasHeard&&e<this.#t&&this.room?.channel.resubscribe(
this.candidate)}};var so=["waiting","watch","handed"],mi={outcomes:["granted","spent","busy",...so],counted:so,texts:{handed:"value"}},$t=class{#e;#t;#n;constructor(e,t){
this.#e=e,this.#t=t}try(e,t){return this.#s(new Ve(e),!1,t)}queue(e,t){let r=e.waiter,o=r?.token===e.token?r:this.#r(e);
return o.grant?Promise.resolve(this.#a(o,o.grant)):this.#s(o,!0,t)}leave(e){let t=e.waiter;return e.waiter=void 0,t?.room?.
leave(t),t?.address}#r(e){this.leave(e);let t=this.#e.transport.wakeups&&e.settings.fair!==!1,r=new Ve(e,t?this.#n??this.#o():
void 0);return r.room?.expect(r),e.waiter=r,r}#o(){let{clock:e,transport:t}=this.#e,r=new Ot(this.#t,`holdfast:${btoa(String.
fromCharCode(...e.randomBytes(15)))}`);return t.sharesProcess&&(this.#n=r),r}async#s(e,t,r){let{clock:o}=this.#e,{keys:s,
settings:i}=e.candidate,[a,c]=i.limit>1?[Lt,Ue]:[At,pe],l=await this.#e.run(r,a,mi,c(s),e.request(o.monotonic(),t)),{outcome:d,
value:u}=l;if(d==="granted")return this.#a(e,l);if(d==="busy"||d==="spent")return l;u&&e.room?.wake(S(u.slice(1)));let m=u?
I(u):l.owner,h=e.queued(l,o.monotonic()),f=l.left<0&&!this.#e.transport.server;return{...l,outcome:"busy",owner:m,left:-1,
pause:h,neverExpires:f}}#a(e,t){if(!t.fence)throw L([t.outcome]);return e.candidate.settings.fence||(t.fence=void 0),t.inLine=
e.candidate.hasQueued,e.granted(t.mono),t}async release(e,t){let{keys:r,token:o,settings:s,address:i=this.#n?.address??S(
o)}=e,a=[o,`${e.keepFor?.()??0}`,`${s.recordTtl}`,i];if($(o)>1)return(await this.#e.release(Pt,e,Ue(r),a,t)).outcome;let c=this.#n?.
first(r.lock);c?.candidate.settings.limit===1&&a.push(c.token,`${c.candidate.settings.ttl}`);let l=await this.#e.release(
Ke,e,pe(r),a,t);if(c&&l.outcome==="granted"){c.grant=l,c.hasHeard=!0,c.candidate.wake();for(let d=0;d<10;d++)await void 0}
return l.outcome==="unrecorded"&&!s.fence?"gone":l.outcome}};var io=1e3,hi={outcomes:["granted","busy","relayed","spent"]},Fn={outcomes:["held","gone","forced","busy"]},Hn={outcomes:[
"held","shared","kept","free"]},pi={...Hn,counted:Hn.outcomes},gi={outcomes:["held","free"],texts:{held:"value"}},yi={outcomes:[
"granted","busy","gone"]},_t=class{transport;runner;channels;#e;#t;#n=-1/0;constructor(e,t,r,o){this.transport=e,this.runner=
new xe(e,t),this.channels=new Rt(e,r,o),this.#e=t,this.#t=new $t(this.runner,this.channels)}get#r(){return this.#e.monotonic()>=
this.#n}#o(e){if(!_r(e))throw e;this.#n=this.#e.monotonic()+io}get tag(){return this.transport.wakeups&&this.#r?":":""}acquire(e,t){
let{fair:r,limit:o,steal:s}=e.settings;return s?this.#l(e,t):!e.plain||r||o>1?this.#s(e,t):this.runner.set(e,t).then(i=>i??
this.#s(e,t))}#s(e,t){let{fair:r,limit:o}=e.settings,s=this.transport.wakeups&&r!==!1,i=e.waits&&(r||s||e.mustQueue);return i&&
(r||o>1)?this.#t.queue(e,t):!i||!this.#r?this.#a(e,t):this.#t.queue(e,t).catch(a=>(this.#o(a),this.#a(e,t)))}async#a(e,t){
let{fair:r,limit:o,fence:s}=e.settings,i=await(r||o>1?this.#t.try(e,t):this.#i(e,s,e.askTime,t));return(i.outcome==="rel\
ayed"||o>1)&&(e.mustQueue=i.mono-e.began>=io),i.neverExpires=e.askTime&&i.left<0,i.inLine=e.hasQueued,i}leave(e){return this.#t.
leave(e)}async#i({keys:e,token:t,settings:r},o,s,i){let a=[t,`${r.ttl}`,o?`${r.recordTtl}`:"",s?"1":""],c=await this.runner.
run(i,ke,hi,[e.lock,e.record],a);if(c.outcome==="granted"&&o!==!!c.fence)throw L([c.outcome]);return c}async extend({keys:e,
token:t,fence:r},o,s){let i=[t,o?`${o}`:""];if($(t)>1)return this.runner.run(s,Ct,Fn,[e.lock,gt+e.lock],i);let a=(...l)=>this.
runner.run(s,be,Fn,[e.lock,...l],i);if(r)return a(e.record);let c=await a();return c.outcome==="held"?c:a(e.record).catch(
()=>c)}join({keys:e,token:t,settings:r},o,s){let i=[t,`${r.ttl}`,`${r.recordTtl}`,`${o}`];return this.runner.run(s,vt,Fn,
[e.lock,e.record],i)}release(e,t){let{token:r,address:o,inLine:s,settings:i}=e;return $(r)>1?this.#t.release(e,t):!(Pr(r)||
o||s||i.fair)||!this.#r?this.#c(e,t):this.#t.release(e,t).catch(c=>(Dr(c)||this.#o(c),this.#c(e,t)))}async#c(e,t){let{transport:r}=this,
{keys:o,token:s,settings:i}=e,a=e.keepFor?.()??0;if(r.deleteIf&&!a&&!e.result)try{if(await t(()=>r.deleteIf?.(o.lock,s))===
1)return"freed"}catch{}let c=[s,`${a}`,i.fence?`${i.recordTtl}`:""];return(await this.runner.release(Y,e,[o.lock,o.record],
c,t)).outcome}async query({keys:e},t){let r=()=>this.runner.run(t,Te,Hn,[e.lock,e.record],[""]),o=()=>this.runner.run(t,
Te,pi,pe(e),[""]).catch(i=>(this.#o(i),r())),s=await(this.#r?o():r());return s.outcome==="shared"&&(s.holders=(await this.
runner.list(t,Nt,Ue(e),[""])).map(wi)),s}async force(e,t){return(await this.#d(e,t))?.outcome??"free"}async#d({keys:e,token:t,
settings:r},o){let{lock:s,record:i}=e,a=await this.runner.run(o,Te,gi,[s,i],["1"]);if(a.outcome==="free")return;let c=[t,
`${r.ttl}`,`${r.recordTtl}`,a.value];return this.runner.run(o,Ee,yi,[s,i],c)}async#l(e,t){let r=await this.#d(e,t)??await this.#i(
e,!0,!1,t),{outcome:o}=r,s=e.settings.fence?r.fence:void 0;return{...r,outcome:o==="gone"?"busy":o,fence:s,left:o==="gra\
nted"?r.left:-1,inLine:!0,pause:0}}scan(e,t){return this.runner.scan(e,t)}close(){this.channels.close()}};function wi(n){
let[,e,t]=/^(\d+) (.+)$/s.exec(n)??[];if(!t)throw L(n);return[t,Number(e)]}var ki={defineCommand:"ioredis",sendCommand:"node-redis",customCommand:"command",send:"command"};function Mt(n){if(Array.
isArray(n))throw new k('This is a list. Pass one adapter, such as ioredis(client), or several to "holdfast/quorum".');let e=r=>typeof Object(
n)[r]=="function",t=Object.entries(ki).find(([r])=>e(r));if(t)throw new k(`This is a raw client: wrap it in the adapter \
from "holdfast/${t[1]}".`);if(!e("set")||!e("eval"))throw new k("This is not a transport. Use an adapter, such as holdfa\
st/upstash or holdfast/database.");return n}var Dt=class{names;keys;settings;#e;#t;#n;onEnd;#r;constructor(e,t){this.names=e.map(({name:r})=>r),this.#e=t;for(let r of t)
r.onEnd=()=>{this.#n??=r,this.stopRenewing(),this.onEnd?.()};this.#t=t.find(r=>r.keys===e[0]),this.keys=this.#t.keys,this.
settings=this.#t.settings}get token(){return this.#t.token}get fence(){return this.#t.fence}get ttl(){return this.#t.ttl}left(){
return Math.min(...this.#e.map(e=>e.left()))}expiresAt(){return Math.min(...this.#e.map(e=>e.expiresAt()))}stopRenewing(){
for(let e of this.#e)e.stopRenewing()}async#o(e){let t=this.#e.map(e);return await Promise.allSettled(t),Promise.all(t)}async refresh(e,t){
return(await this.#o(o=>o.refresh(e,t))).every(Boolean)&&this.left()>0}async extend(e){if(await this.#o(t=>t.extend(e)).
catch(t=>{throw this.#n?this.lossError():t}),!this.left())throw this.lossError();return this.expiresAt()}async release(){
return(await this.#o(t=>t.release())).every(Boolean)}async releaseQuietly(){return(await this.#o(t=>t.releaseQuietly())).
find(Boolean)}lossError(){return(this.#n??this.#t).lossError()}signal(){if(this.#r)return this.#r.signal;let e=new AbortController;
this.#r=e;for(let t of this.#e){let r=t.signal(),o=()=>e.abort(r.reason);r.aborted?o():r.addEventListener("abort",o)}return e.
signal}};var bi=(n,e)=>n.lock<e.lock?-1:1,Gn=n=>Promise.all(n.map(e=>e.releaseQuietly()));async function ao(n,e,t,r){let{clock:o}=n,
s=o.monotonic()+t.wait,i=[...e].sort(bi);for(;;){let a=[];try{for(let d of i){if(n.closing)throw W();let u=Math.max(0,s-
o.monotonic()),m=new Z(n,d,{...t,wait:u,minHold:0,maxHold:1/0,fence:!0,renew:!0},r),h=await m.run();if(!h){await Gn(a);return}
a.push(N.granted(n,m,h))}let c=await Ei(n,a,t);if(c)return new Dt(e,c);let l=a.find(d=>!d.left());if(r||o.monotonic()>=s)
throw(l??a[0]).lossError();await Gn(a)}catch(c){throw H(t.waitUntil,Gn(a)),c}}}async function Ei(n,e,t){let{clock:r}=n,o=n.
store,{commandTimeout:s}=t,i=Math.max(...e.map(f=>f.fence)),a=r.monotonic(),c=a+s,l=e.map(()=>new A),d=Promise.all(l.map(
(f,p)=>{let g=e[p];return F({clock:r,name:g.keys.name,commandTimeout:s,until:c,cancellation:f},"grant",y=>o.join(g,i,y))})),
u=()=>{for(let f of l)f.cancel("given up")},m={until:c,over:()=>d,end:u};n.waits.add(m,a);let h=await d.catch(f=>{throw n.
closing?W():f}).finally(()=>{n.waits.delete(m),u()});for(let[f,p]of e.entries())p.prolong(h[f]);if(!(h.some(({outcome:f})=>f!==
"held")||e.some(f=>f.left()<=he(t.ttl))))return e.map(f=>{let p=f.left();f.handOver();let g={token:f.token,fence:t.fence?
i:void 0,inLine:f.inLine},y=new N(n,f.keys,t,g);return y.prolong({...q(r),left:t.ttl},p),y})}function Ti(n,e){let t=He(e,["prefix","clock","onEvent"]),{clock:r=Cr,onEvent:o}=t,s=jr(r),i={tokens:new ct(r),clock:r,background:s,
emit:o&&Si(o),waits:new we,holds:new we,cleanUps:new we,closing:void 0},a=xi(n)?n.open(i):new _t(Mt(n),r,s,i.emit);return co(
Object.assign(i,{store:a}),t)}function xi(n){return!!Object(n).majority}function Si(n){return async e=>{try{await n(e)}catch{}}}
function co(n,e){let{prefix:t="lock:"}=e,{store:r}=n,o=bt(e,!0),s=bt(e,!1);function i(h,f,p){if(n.closing)throw W();let y=h===
void 0?f?o:s:bt({...e,...He(h,p)},f);return r.check?.(y),y}let a=h=>Hr(t,h);function c(h,f,p){let g=Array.isArray(h)?l(h,
f):a(h);if(Array.isArray(g))return ao(n,g,f,p);let y=new Z(n,g,f,p);return y.run().then(w=>w&&N.granted(n,y,w))}function l(h,{
limit:f}){let p=[...new Set(h)].map(a),[g]=p;if(!g)throw new k("The list of names is empty.");if(p.length===1)return g;if(f>
1)throw new k('limit and mode: "shared" work with one name only.');if(!r.join)throw new k("A quorum cannot hold several \
names as one lock. Use one server.");return p}async function d(h,f,p,g){typeof p!="function"&&E("callback",p,"a function"),
g!==void 0&&E("What follows the callback",g,"nothing: request(name, options, callback)");let y=i(f,!0,["ifAvailable"]);return await H(
y.waitUntil,u(h,y,p))}async function u(h,f,p){let g=await c(h,f,f.ifAvailable);if(!g)return p(null);let y;try{y=await p(
Ge(g))}catch(T){throw await g.releaseQuietly(),T}let w=await g.releaseQuietly();if(w)throw V(g.keys.name,w,y);return y}let m={
[_e]:()=>({context:n,settingsFor:i,keysFor:a}),request:(h,f,p)=>typeof f=="function"?d(h,void 0,f,p):d(h,f,p),async acquire(h,f){
return Tt(await c(h,i(f,!1),!1))},async tryAcquire(h,f){let p=await c(h,i(f,!1),!0);return p?Tt(p):null},query:async h=>Nn(
n,i(void 0,!1),a(h)),async*list(){yield*Vr(n,i(void 0,!1),t)},restore(h,f){He(f);let{name:p,token:g,fence:y,ttl:w,minHold:T,
fair:v}=Object(h),C=typeof w=="number"?`${w}ms`:w??f?.ttl,B=U("maxHold",f?.maxHold??e.maxHold??9e5,0,1/0),K=i({...f,ttl:C,
maxHold:Math.max(B,C===void 0?0:Fe(C)),minHold:T??f?.minHold,fair:v||f?.fair},!1),pn=a(p);if(typeof g!="string"&&E("toke\
n",g,"the token of a lease"),!lt(g))throw new k("The token is not one of holdfast: pass what handOver() returned.");return y!==
void 0&&!(Number.isSafeInteger(y)&&y>0)&&E("fence",y,"a positive integer"),Tt(new N(n,pn,K,{token:g,fence:y,inLine:!!v}))},
forceRelease:async h=>Yr(n,i(void 0,!1),a(h)),wrap(h,f){typeof h!="function"&&E("What wrap is to call",h,"a function, be\
fore the options");let{name:p,...g}=Object(f);if(i(g,!0,["ifAvailable"]),typeof p!="function")for(let y of Array.isArray(
p)?p:[p])a(y);return async function(...y){let w=typeof p=="function"?p(...y):p;return d(w,g,T=>T?h.apply(this,y):void 0)}},
withOptions:h=>co(n,{...e,...He(h)}),async close(h){let f=U("grace",h?.grace??0,0,1/0);return n.closing??=Wr(n,f,s.commandTimeout),
n.closing},[Symbol.asyncDispose]:()=>m.close()};return m}var lo='Instead of a mock take memory() from "holdfast/memory".',uo="the client has a keyPrefix. Use a client without on\
e, and the option prefix of createLocks.";function X(n,e){return Object.assign(new Error(n),{definitive:!0,hint:e})}function Wn(){
return X("the client is not connected","Call its connect(), or use another client if this one was closed")}function fo(){
return X("the cluster is not connected yet","Wait for its connect(), or for its event ready")}function Qn(n){let{message:e}=Object(
n);return/the client is closed/i.test(e)?Wn():/in subscriber mode|SUBSCRIBE .* allowed in this context/.test(e)?X("the c\
lient is subscribed to messages","Subscribe with a client of its own"):n}var mo=new Map;async function vi(n){let e=await globalThis.crypto?.subtle?.digest("SHA-1",new TextEncoder().encode(n)),t=e?
Array.from(new Uint8Array(e),r=>r.toString(16).padStart(2,"0")).join(""):"";return mo.set(n,t),t}function Bn(n){return{set:(e,t,{
px:r})=>n(["SET",e,t,"NX","PX",String(r)],e).catch(o=>{throw Qn(o)}),async eval(e,t,r){let o=[String(t.length),...t,...r],
s=mo.get(e)??await vi(e);if(s)try{return await n(["EVALSHA",s,...o],t[0])}catch(i){if(!/^NOSCRIPT/.test(i?.message??""))
throw Qn(i)}return n(["EVAL",e,...o],t[0])}}}var Ri="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', \
KEYS[1]) or 0";function ho(n){return{...n,deleteIf:async(e,t)=>Number(await n.eval(Ri,[e],[t]))}}function po(n){return n.
length?n:[Bn(()=>Promise.reject(fo()))]}var Oi=[[/^(NOAUTH|WRONGPASS)/,"Messages take a new connection, and Redis no longer accepts this client's password: make\
 the client again with the new one"],[/^NOPERM/,"Allow this user +publish +subscribe +unsubscribe &holdfast:*"],[/max .*(clients|connections)/,
"Close connections, or raise maxclients"],[/(unknown|unsupported) command/i,"This server or proxy has no SUBSCRIBE: give\
 the adapter { wakeups: false }"],[/closed/i,"A proxy without SUBSCRIBE does that: give the adapter { wakeups: false }. \
Without a proxy check maxclients"],[/$/,"Check that Redis accepts another connection from here: its maxclients, its addr\
ess, a firewall"]];function Kn(n){return/^([A-Z]+|unsupported command) /.test(yo(n))}function go(n,e){let r=(Kn(n)?[n]:[
n,e]).map(yo).filter(Boolean).join(", ").replace(/\.$/,""),o=Oi.find(([s])=>s.test(r))?.[1];return Object.assign(new Error(
`${r}: no messages come, so waiting callers poll`),{hint:o})}function yo(n){let{message:e,code:t}=Object(n);return`${e||
t||""}`}var Ai=5e3,wo=new WeakMap;function Ut(n,e){let t=wo.get(n)??Li(e);return wo.set(n,t),t}function Li(n){let e=new Map,t,r,
o=0,s;async function i(){r=void 0;function m(f){if(t!==h)return;s=f??s,l();for(let g of e.values())Kn(f)&&g.confirmation.
settle(f),g.confirmation.settled&&(g.confirmation=ko());if(!e.size)return;let p=Math.min(50*2**o++,2e3)*(1-Math.random()/
2);r=Vn(setTimeout(i,p))}let h={subscriber:void 0,open:!1,ended:m};t=h;try{if(h.subscriber=n({message:c,ended:m}),await Ye(
h.subscriber.opened),h.open=t===h,h.open)for(let f of e.keys())a(h,f)}catch(f){m(f)}}async function a(m,h){let f=e.get(h);
try{if(await Ye(m.subscriber.subscribe(h)),m!==t)return;o=0,s=void 0,f.confirmation.settle()}catch(p){m.ended(p)}}function c(m,h){
let{listeners:f}=e.get(m)??{};for(let p of[...f??[]])f?.has(p)&&p(h)}function l(){clearTimeout(r),r=void 0;let{subscriber:m}=t??
{};t=void 0,m?.close()}function d(m,h){e.get(m)===h&&(e.delete(m),e.size?t?.open&&t.subscriber.unsubscribe(m).catch(()=>{}):
l())}function u(m){let h={listeners:new Set,confirmation:ko()};return e.set(m,h),t?.open?a(t,m):!t&&!r&&(o=0,s=void 0,i()),
h}return{async listen(m,h){let f=e.get(m)??u(m),p=w=>h(w);f.listeners.add(p);let g=()=>{f.listeners.delete(p)&&!f.listeners.
size&&d(m,f)};try{await Ye(f.confirmation.promise)}catch(w){throw g(),go(w,s)}let y=t;return w=>{g(),w&&y===t&&y?.ended(
void 0)}}}}function ko(){let n=()=>{},e=new Promise((r,o)=>{n=s=>s===void 0?r():o(s)});e.catch(()=>{});let t={settled:!1,
promise:e,settle(r){t.settled=!0,n(r)}};return t}function Ye(n,e=Ai){let t,r=new Promise((o,s)=>{let i=()=>s(new Error(`\
no answer within ${e} ms`));t=Vn(setTimeout(()=>{t=Vn(setTimeout(i))},e))});return Promise.race([n,r]).finally(()=>clearTimeout(
t))}function Vn(n){return n.unref?.(),n}function _d(n,e={}){let{wakeups:t=!0}=e;if(typeof n?.call!="function")throw new TypeError(`ioredis() takes an ioredis Re\
dis or Cluster. ${lo}`);if(n.options?.keyPrefix)throw new TypeError(`ioredis(): ${uo}`);let r={...ho(bo(n)),sharesProcess:!0};
return"nodes"in n&&(r.nodes=()=>po(n.nodes("master").map(bo))),t&&n.duplicate&&(r.wakeups=Ut(n,o=>$i(n,o))),r}var Ci={SET:"\
set",EVAL:"eval",EVALSHA:"evalsha"};function bo(n){let e=Pi(n);return Bn(t=>{if(n.status==="end")return Promise.reject(Wn());
t[0]=Ci[t[0]],e();let r=t;return"nodes"in n&&n.options?.enableAutoPipelining?Ni(n,r):n.call(...r)})}function Pi(n){let e=0,
t,r=()=>{e=0,t?.uncork(),t=void 0};return()=>{++e===1?Promise.resolve().then(r):e===2&&(t=n.stream,t?.cork())}}async function Ni(n,e){
let t=n.pipeline();t.call(...e);let r=await t.exec(),[o,s]=r?.[0]??[new Error("the cluster did not answer")];if(o)throw o;
return s}var Ii={lazyConnect:!0,retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,
enableAutoPipelining:!1,commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0,disableClientInfo:!0,
maintNotifications:"disabled",failoverDetector:!1};function $i(n,{message:e,ended:t}){let r="nodes"in n?n.nodes("master"):
[n],o=r[Math.floor(Math.random()*r.length)];if(!o)throw new Error("the cluster has no node yet");let s=o.duplicate(Ii),i=()=>s.
stream?.unref?.();s.on("connect",i),s.on("message",e),s.on("error",t),s.on("end",()=>t(new Error("the connection was clo\
sed")));let a=s.connect();return setTimeout(i),{opened:a,subscribe:c=>s.subscribe(c),unsubscribe:c=>s.unsubscribe(c),close:()=>s.
disconnect()}}function Eo(){return"cache"in(globalThis.Request?.prototype??{})?{cache:"no-store"}:{}}var _i=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;function Mi(n){let{url:e,token:t,allowHttp:r,timeout:o=1}=Object(
n),s=(c,l)=>{if(!c)throw new TypeError(`upstash(): ${l}.`)};s(n,"pass { url, token }, or a client of @upstash/redis"),s(
/^https?:\/\/[^\s@]+$/.test(e),"url is not an https address; it is UPSTASH_REDIS_REST_URL, or Vercel's KV_REST_API_URL");
let i=/^https/.test(e)||r||_i.test(e);s(i,"http: shows the token: use https:, or allowHttp");let a=typeof t=="string"&&/^[!#-&(-~]+$/.
test(t);s(a,"token is empty, or has quotes or spaces; it is UPSTASH_REDIS_REST_TOKEN, or Vercel's KV_REST_API_TOKEN"),s(
o>=1,"timeout is not in milliseconds, from 1 up")}function To(n){Mi(n);let{url:e,token:t,timeout:r=5e3}=n;return async o=>{
let s=n.fetch??fetch,i=new AbortController,a=setTimeout(()=>i.abort(),Math.min(r,2**31-1));try{let c=await s(e,{method:"\
POST",headers:{authorization:`Bearer ${t}`,"content-type":"application/json"},body:JSON.stringify(o),redirect:"manual",signal:i.
signal,...Eo()});return Di(c.status,await c.text())}catch(c){throw i.signal.aborted?new Error(`no answer within ${r} ms`):
c}finally{clearTimeout(a)}}}function Di(n,e){let t={};try{t=Object(JSON.parse(e))}catch{}let{result:r,error:o}=t;if(n===
200&&r!==void 0)return r;let s=n===400&&o?`${o}`:`HTTP ${n}: ${o??"no answer of Upstash's"}`;throw Object.assign(new Error(
s),{definitive:!!o&&n>400&&n<500})}var Ui="#!lua flags=allow-key-locking",ji=/shebang|unexpected symbol near '#'/i,qi=[["UPSTASH_REDIS_REST_URL","KV_REST_A\
PI_URL"],["UPSTASH_REDIS_REST_TOKEN","KV_REST_API_TOKEN"]],Fi=["sendCommand","customCommand","send"],Hi=Object.assign(n=>{
let e=n;if(typeof e?.eval=="function"&&typeof e.set=="function"){if(Fi.some(t=>t in e))throw new TypeError("upstash(): t\
his is not a client of @upstash/redis.");return xo(e)}return Gi(n)},{fromEnv:n=>{if(!n)throw new TypeError("upstash.from\
Env(): pass a Worker's env, or the environment of Node's process.");let e=n,[t,r]=qi.map(([o,s])=>{let i=e[o]||e[s];if(!i)
throw new TypeError(`upstash.fromEnv(): neither ${o} nor ${s} is in the environment.`);return i});return Hi({url:t,token:r})}});
function Gi(n){let e=To(n),t=!0;return{...n.subscribe&&{wakeups:n.subscribe(n)},...xo({set:(r,o,{px:s})=>e(["SET",r,o,"N\
X","PX",String(s)]),eval:(r,o,s)=>e(["EVAL",r,String(o.length),...o,...s])}),async deleteIf(r,o){if(!t)return 0;try{return await e(
["DELEX",r,"IFEQ",o])}catch(s){throw/unknown command|not available/i.test(s.message)&&(t=!1),s}}}}function xo(n){let e=!0;
return{set:(t,r,o)=>n.set(t,r,o),async eval(t,r,o){if(e&&r.length)try{return await n.eval(Ui+t,r,o)}catch(s){if(!ji.test(
s.message))throw s;e=!1}return n.eval(t,r,o)}}}async function ce(n){try{return{answer:await n()}}catch(e){return{failure:x(e)}}}var Wi=10;function le(n,e,t=1/0){let r=n.
monotonic()+t-Math.min(Wi,t/10),o,s,i=!1;return{async decide(a,c){try{return await new Promise((l,d)=>{if(s=()=>d(new Error(
"given up")),i)return s();let u=a.map(()=>({})),m=a.length,h=()=>{try{let g=c(u,m);if(g==null)return;l(g)}catch(g){d(g)}
m=0},f=Math.max(0,Math.min(e,r-n.monotonic()));o=Sn(n,f,()=>{let g=x(`no answer within ${Math.round(f)} ms`);for(let[y,w]of u.
entries())!w.answer&&!w.failure&&(u[y]={failure:g});m=0,h()});let p=g=>y=>{m&&(u[g]=y,m--,h())};a.forEach((g,y)=>{g.then(
p(y))})})}finally{o?.cancel(),s=void 0}},end(){i=!0,s?.()}}}function O(n,...e){return n.flatMap(({answer:t})=>t&&e.includes(
t.outcome)?[t]:[])}function Q(n){return n.filter(({failure:e})=>e).length}function de(n,e){return n.map(({left:r})=>r).sort(
(r,o)=>o-r||0)[e-1]??0}function ve(n){let e=new Map;for(let o of n)e.set(o,(e.get(o)??0)+1);let[[t,r]=[void 0,0]]=[...e].
sort(([,o],[,s])=>s-o);return{value:t,count:r}}var jt=class{context;servers;majority;timeoutOf;constructor(e,t,r,o){this.context=e,this.servers=t,this.majority=r,this.
timeoutOf=({ttl:s,commandTimeout:i})=>Math.min(o??Math.max(100,s/10),i)}async decide(e,t,r,o){let s;try{return await t(async i=>{
s=le(this.context.clock,this.timeoutOf(e),i);let a=this.servers.map((c,l)=>ce(()=>r(c,l)));return s.decide(a,(c,l)=>{let d=o(
c,l);if(!d&&!l)throw this.outage(c);return d&&{verdict:d,votes:a,seen:c}})})}finally{s?.end()}}outage(e){let{servers:t,majority:r}=this,
o=e.flatMap(({failure:a},c)=>a?[{...a,position:c}]:[]),s=o.filter(({passing:a})=>!a),i=o.map(({text:a,position:c})=>`[${c}\
] ${a}`).join("; ");return{outage:{text:`${o.length} of ${t.length} stores failed: ${i}`,hint:(s[0]??o[0])?.hint??"",refused:!1,
passing:s.length<=t.length-r,errors:o.map(({text:a,position:c})=>Object.assign(new Error(a),{position:c})),givesBack:!0,
steering:o.find(({steering:a})=>a)?.steering}}}};var So=({answer:n,failure:e})=>n?n.outcome==="granted":!e?.refused,vo=n=>n.flatMap(({answer:e,failure:t})=>e?.outcome===
"granted"&&!t?[e]:[]);async function Ro(n,e,t){let r;try{return await t(o=>(r=new Yn(n,e,o),r.decide()))}catch(o){throw r?.
isReleasing?{outage:{...x(o),givesBack:!0}}:o}finally{r?.rounds.end()}}var Yn=class{isReleasing=!1;rounds;#e;#t;#n;#r;#o;constructor(e,t,r){
let{clock:o}=e.context,{keys:s,settings:i,token:a,askTime:c}=t;this.rounds=le(o,e.timeoutOf(i),r),this.#e=e,this.#t={keys:s,
settings:i,token:a},this.#n=c,this.#r=q(o),this.#o=e.servers.map(l=>l.acquire(this.#t,c)),this.#o.forEach((l,d)=>{Qi(e,t,
d,l)})}async decide(){let{majority:e}=this.#e,t=await this.#s(this.#o,vo),r=vo(t);if(r.length<e)return this.#c(t,this.#i(
t,r.length));let o={outcome:"granted",left:de(r,e),fence:void 0,...this.#r};if(!this.#t.settings.fence)return o;let s=Math.
max(...O(t,"granted").map(i=>i.fence));return r.filter(i=>i.fence===s).length>=e?{...o,fence:s}:this.#a(s,t)}#s(e,t){let{
majority:r}=this.#e;return this.rounds.decide(e,(o,s)=>{let{length:i}=t(o);return i>=r||i+s<r?o:void 0})}async#a(e,t){let{
servers:r,majority:o,context:s}=this.#e,i=q(s.clock),a=this.#o.map((h,f)=>ce(async()=>{let{answer:p,failure:g}=await h,y=p?.
outcome==="granted"?await r[f]?.raise(this.#t,e):p;if(g)throw{outage:g};return y})),c=h=>O(h,"held").filter(f=>f.fence===
e),l=await this.#s(a,c),d=c(l);if(d.length>=o)return{outcome:"granted",left:de(d,o),fence:e,...i};let u=this.#i(l,d.length),
m={outage:{...x("the grant was over before its fence was agreed on"),givesBack:!0}};return this.#c(t,!("outage"in u)&&u.
outcome==="spent"?m:u)}#i(e,t){let{servers:r,majority:o}=this.#e;if(Q(e)>r.length-o)return this.#e.outage(e);let s=O(e,"\
busy"),i=e.filter(({answer:u,failure:m})=>!u&&!m).length,a=Math.max(1,o-t-i),c=this.#n?de(s,s.length-a+1):-1,l=ve(s.map(
u=>u.owner)).value,d=this.#n&&s.some(u=>u.left<0);return{outcome:s.length?"busy":"spent",left:c,fence:void 0,owner:l,neverExpires:d,
...this.#r}}async#c(e,t){let r=this.#e.timeoutOf(this.#t.settings);this.isReleasing=!0;let o=[],s=0,i=O(e,"spent").length>
0;for(let[a,c]of this.#e.servers.entries()){if(!So(e[a]??{}))continue;s++;let l=this.#o[a],d=c.cleanUpAfter(l,this.#t,r,
So).then(u=>{s--,i||=u});e[a]?.answer&&o.push(ce(()=>d))}if(o.length&&await this.rounds.decide(o,(a,c)=>c?void 0:!0),"ou\
tage"in t)throw t;return{...t,isSpent:()=>i||s>0||t.outcome==="spent"}}};async function Qi({servers:n,context:e},{keys:{
name:t},settings:{owner:r},began:o},s,i){let a=n[s],{answer:c,failure:l}=await i;if(l&&!c&&!a.isReported){let d=`server \
[${s}] of the quorum failed: ${l.text}`,u=P(t,"vote on",{...l,text:d}),m=e.clock.monotonic()-o;e.emit?.({type:"failed",name:t,
ms:m,attempts:1,owner:r,during:"acquire",error:u})}a.isReported=!c}var Oo={outcome:"free",left:-1,fence:void 0};function Ao(n,e){let{servers:t,majority:r,timeoutOf:o}=n,{clock:s}=n.context,
i=(a,c)=>c||Q(a)>t.length-r?void 0:a;return{quorum:n,servers:t,check({ttl:a,fair:c,limit:l,steal:d}){if(c)throw new k("f\
air: a majority of independent servers cannot agree on who is first. Use one server.");if(d||Number(l)>1)throw new k(`${d?
"steal":'limit and mode: "shared"'}: a majority of independent servers cannot agree on the holders. Use one server.`);typeof a==
"number"&&e&&a>e&&E("ttl",a,`at most the maxTtl of this quorum, ${e} ms`)},acquire:(a,c)=>Ro(n,a,c),async extend(a,c,l){
let{settings:d}=a,u=q(s);function m(g){g.forEach(async(y,w)=>{let{answer:T}=await y;if(!c||T?.outcome!=="gone"||!T.serverTime)
return;let v=Math.floor(me(c)-qr(s,u)),C=T.serverTime+v*1e3;v>0&&await t[w]?.repair(a,c,C,o(d))})}let h=g=>{let y=O(g,"h\
eld");if(y.length>=r)return{...y[0],left:de(y,r),...u};let w=O(g,"forced","busy","gone");return w.length<=t.length-r?void 0:
{...O(g,"forced")[0]??O(g,"busy")[0]??w[0],...u}},{verdict:f,votes:p}=await n.decide(d,l,g=>g.extend(a,c),h);return f.outcome===
"held"&&m(p),f},async release(a,c){let l=({failure:p})=>!!p,d=(p,g)=>{let[y,w]=[O(p,"freed").length,O(p,"gone").length];
if(y>=r)return{outcome:"freed"};if(!(y+g>=r)){if(y+w>=r)return{outcome:"gone"};if(!(y+w+g+Q(p)>=r))return{outcome:O(p,"f\
orced").length?"forced":"unrecorded"}}},u=p=>p.releaseAndSpend(a),{verdict:m,votes:h,seen:f}=await n.decide(a.settings,c,
u,d);for(let[p,g]of t.entries())f[p]?.answer||g.cleanUpAfter(h[p],a,o(a.settings),l);return m.outcome},async query(a,c){
let l=q(s),d=(u,m)=>{let h=O(u,"held"),{value:f="",count:p}=ve(h.map(y=>y.value)),g=h.filter(y=>y.value===f);if(p>=r){let y=ve(
g.map(w=>w.fence));return y.count<r&&y.count+m>=r?void 0:{outcome:f[0]==="."&&lt(f.slice(1))?"kept":"held",left:de(g.map(
Bi),r),fence:y.count>=r?y.value:void 0,owner:I(f),...l}}return p+m+Q(u)>=r?void 0:{...Oo,...l}};return(await n.decide(a.
settings,c,u=>u.query(a),d)).verdict},async force(a,c){let{settings:l,token:d}=a,u=q(s),{verdict:m}=await n.decide(l,c,v=>v.
query(a),i),h=m.map(({answer:v})=>v?.outcome==="held"?v.value:void 0),f=ve(h.filter(v=>v!==void 0)),p=f.count>=r,g=O(m,"\
free").length;if(!p&&g>=r&&!h.includes(d))return"free";let y=async(v,C)=>{let B=h[C];if(m[C]?.failure)throw{outage:m[C].
failure};return B===void 0||p&&B!==f.value?{...Oo,...u}:v.take(a,B)},{verdict:w}=await n.decide(l,c,y,i);return O(w,"gra\
nted","gone","free").length>=r?"granted":"busy"},async*scan(a,c){let l=[];for(let d of t)try{yield*d.scan(a,c),l.push({})}catch(u){
l.push({failure:x(Object(u).cause??u)})}if(Q(l)>=r)throw P(a,"list",n.outage(l).outage)}}}var Bi=({left:n})=>({left:n<0?
1/0:n});var qt=`
local wants_uptime = ARGV[5]
local function acquire() ${ke}
end
local answer = acquire()
local info = answer[1] == 'granted' and wants_uptime == '1' and redis.pcall('INFO', 'server')
if type(info) == 'string' then
  local function after(what)
    local _, at = info:find(what, 1, true)
    return at and info:match('^%-?%w+', at + 1) or ''
  end
  answer[4] = '=' .. after('run_id:') .. ' ' .. after('uptime_in_seconds:')
end
return answer`,Ft=`
local function extend() ${be}
end
local answer = extend()
if answer[1] == 'gone' then
  local time = redis.call('TIME')
  answer[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return answer`,Xe=`
local token, ttl, record_ttl, agreed, last_time = unpack(ARGV)
agreed, last_time = tonumber(agreed), tonumber(last_time)
${R}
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
    if at then entries = entries:sub(1, at - 2) .. entries:sub(at + ${23}) end
    last = ('%.0f'):format(fence)
    local text = last .. '+' .. id .. entries:gsub('%+', '.'):sub(1, 168)
    call('SET', record, text, 'PX', math.max(0, math.ceil((fence - now) / 1000)) + record_ttl)
  end
end
return reply('held', call('PTTL', lock), last)`,Ht=`
local token, _, record_ttl = unpack(ARGV)
local function release() ${Y}
end
local answer = release()
if record_ttl ~= '' and answer[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(token:${ee}, 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '+' or mark == '.' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. ',' .. text:sub(at), 'KEEPTTL')
  end
end
return answer`,Gt=`
local token = ''
${R}
local held = call('GET', lock)
if not held then return reply('free') end
id = held:${ee}
local last, _, mark = read_record()
return { 'held', call('PTTL', lock), #id == ${23} and mark == '+' and last or '', '=' .. held }`;var Ki=1e3,Vi=64;function Xn(n){if(n.size<=Ki)return;let[e]=n.keys();n.delete(e)}var Yi=n=>n(1/0),zn=({fence:n,recordTtl:e})=>n?
`${e}`:"",Wt=class{transport;isReported=!1;#e;runner;#t;#n=new Set;#r=new Set;#o=new Map;#s=new Map;#a=new Set;#i;#c=0;#d=-1/0;constructor(e,t,r){
this.#t=r,this.transport=e,this.#e=t,this.runner=new xe(e,t.clock)}#l(e,t,{keys:r},...o){return this.runner.run(Yi,e,t,[
r.lock,r.record],o.map(String))}#u(e,t){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.monotonic(),i=(this.transport.
nodes?.()??[]).length>1;this.#i!==void 0&&this.#i!==r&&!i&&(this.#d=this.#c),this.#i=r,this.#c=s;let a=Math.max(0,Math.min(
(Number(o)-1)*1e3,s-this.#d));return a>=t?void 0:{text:`it has been running for ${Math.round(a/1e3)} s, and may have for\
gotten a lock`,hint:`It counts after ${t} ms, the maxTtl`,refused:!1,passing:!0}}async acquire(e,t){let{token:r,settings:o}=e,
s=this.#t??o.ttl,i={spent:!1};this.#s.set(r,i),Xn(this.#s);try{let a=await this.#l(qt,{outcomes:["granted","busy","relay\
ed","spent"],texts:{granted:"run"}},e,r,o.ttl,zn(o),t?1:"",s?1:"");if(a.outcome==="relayed")return{answer:{...a,outcome:"\
busy"}};if(a.outcome!=="granted")return{answer:a};if(i.spent&&!this.#e.closing&&M(this.#e,e,[this]),o.fence!==!!a.fence)
throw L([a.outcome]);let c=this.#u(a.run,s);return c?{answer:a,failure:c}:{answer:a}}catch(a){return{failure:x(a)}}finally{
this.#s.get(r)===i&&this.#s.delete(r)}}extend(e,t){return this.#l(Ft,{outcomes:["held","gone","forced","busy"],timed:"go\
ne"},e,e.token,t??"")}raise(e,t){let{token:r,settings:o}=e;return this.#l(Xe,{outcomes:["held","gone"]},e,r,"",o.recordTtl,
t,"")}async repair(e,t,r,o){let{token:s,settings:i,fence:a=0}=e,{background:c,cleanUps:l,closing:d}=this.#e;if(this.#n.has(
s)||d||!e.usable?.())return;let u=le(c,o),m=ce(()=>this.#l(Xe,{outcomes:["held","gone"]},e,s,t,zn(i),a,r)),h=u.decide([m],
(p,g)=>g?void 0:p).catch(()=>{}),f={until:c.monotonic()+o,done:h,over:()=>h,end:u.end};this.#o.set(s,f),l.add(f,c.monotonic()),
await h,l.delete(f),this.#o.get(s)===f&&this.#o.delete(s)}#f(e){let t=this.#s.get(e);t&&(t.spent=!0)}async releaseAndSpend(e){
let{token:t,settings:r}=e;this.#f(t),this.#n.add(t),Xn(this.#n);let o=this.#o.get(t);if(o){let{background:c}=this.#e,l=Math.
max(1,o.until-c.monotonic());await _(c,l,()=>o.done).catch(()=>this.#o.delete(t))}let s=e.keepFor?.()??0,i=["freed","gon\
e","forced","unrecorded"],a=await this.#l(Ht,{outcomes:i},e,t,s,zn(r));return a.outcome==="freed"&&this.#r.add(t),Xn(this.#r),
this.#r.has(t)&&a.outcome!=="forced"?{...a,outcome:"freed"}:a}async release(e,t){return(await t(()=>this.releaseAndSpend(
e))).outcome}cleanUpAfter(e,t,r,o){let{background:s,cleanUps:i}=this.#e,{waitUntil:a,ttl:c}=t.settings,l,d=!0,u=y=>(l=le(
s,y),l.decide([e],([w],T)=>T?void 0:w)),m=async()=>{try{let y=await u(r);if(d=!1,!o(y))return!1;if(!y.answer&&this.#m()&&
(y=await u(c)),y.answer)return o(y)&&await M(this.#e,t,[this]),!0;this.#f(t.token),this.#m()||await this.#h(t)}catch{}return!0},
h=()=>{l.end(),d&&this.releaseAndSpend(t).catch(()=>{})},f=s.monotonic(),p=m(),g={until:f+r+c,over:()=>p,end:h};return i.
add(g,f),p.then(()=>i.delete(g)),H(a,p)}#m(){let e=this.#e.background.monotonic();for(let t of this.#a)t.until<e&&this.#a.
delete(t);return this.#a.size>=Vi}async#h(e){let{ttl:t,commandTimeout:r}=e.settings,o={until:this.#e.background.monotonic()+
t+r};this.#a.add(o),await M(this.#e,e,[this]),this.#a.delete(o)}query(e){return this.#l(Gt,{outcomes:["held","free"],texts:{
held:"value"}},e,"")}take(e,t){let{token:r,settings:o}=e;return this.#l(Ee,{outcomes:["granted","busy","gone"]},e,r,o.ttl,
o.recordTtl,t)}scan(e,t){return this.runner.scan(e,t)}};function xu(n,e){(!Array.isArray(n)||!n.length)&&E("The list of stores",n,"one transport or more");let t=n.map(Mt),r=t.length;
if(new Set(t).size<r)throw new k("A store is in the list twice: it would have two votes.");let o=ye(e??{},"options",["qu\
orum","timeout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;(!Number.isInteger(i)||i<s||i>r)&&E("quorum",i,`a whole nu\
mber from ${s}, the majority of ${r}, to ${r}`);let a=o.timeout===void 0?void 0:U("timeout",o.timeout,1,1/0),c=o.maxTtl===
void 0?void 0:U("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,open:l=>{let d=t.map(u=>new Wt(u,l,c));return Ao(new jt(
l,d,i,a),c)}}}var ue=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,t){super(`Another caller's comp\
utation of ${JSON.stringify(e)} failed.`,t),this.lockName=e}};var Lo=`
local fence, kind, text = (redis.call('GET', KEYS[3]) or ''):match('^([1-9]%d*) ([=!])(.*)$')
`,Co=`
local function last()
  local known = tonumber((redis.call('GET', KEYS[2]) or ''):match('^%d+')) or 0
  local time = known == 0 and redis.call('TIME')
  return ('%.0f'):format(time and time[1] * 1000000 + time[2] or known)
end
`,Qt=`
local token, ttl, record_ttl, wants_time, failures_after, results_after = unpack(ARGV)
${Lo}${Co}
local function counts(after) return after ~= '' and tonumber(fence) > tonumber(after) end
if kind == '=' and counts(results_after) then return { 'kept', -1, fence, '=' .. text } end
if kind == '!' and counts(failures_after) then return { 'failed', -1, fence, '=' } end
${R}
local held = call('GET', lock)
local function acquire() ${Mn}
end
local answer = acquire()
if answer[1] == 'granted' then
  if kind == '!' then redis.call('DEL', KEYS[3]) end
elseif results_after == '' then answer[3] = last()
elseif kind then answer[3] = fence end
if answer[1] == 'relayed' and token:${St} and held:${St} then answer[1] = 'flying' end
return answer`,ze=`
local wants_last = ARGV[1]
${Lo}${Co}
if wants_last == '1' then return { 'free', -1, last(), '=' } end
if not kind then return { 'free', -1, '', '=' } end
return { kind == '=' and 'kept' or 'failed', -1, fence, '=' .. text }`,Bt=`
local token, ttl, value = unpack(ARGV)
${R}
local was = tonumber((call('GET', KEYS[3]) or ''):match('^%d+')) or 0
local fence = tonumber(value:match('^%d+'))
if was == fence then return reply('held') end
if was > fence or call('GET', lock) ~= token then return reply('gone') end
call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var Xi=["granted","busy","relayed","flying","spent","kept","failed"];function Je({runner:n},e,t,{keys:{lock:r,record:o}},s,i){
return n.run(i,e,{outcomes:t,texts:{kept:"result"}},[r,o,De+r],s.map(String))}var Kt=class{#e;#t;#n;#r;#o=!1;#s=!1;constructor(e,t){
this.#e=e,this.#t=t}get tag(){return this.#e.tag&&":0"}#a=()=>{this.#o=!0,this.#s=!1,this.#n?.wake()};leave(){this.#r?.delete(
this.#a),this.#r=void 0}async acquire(e,t){let{keys:r,settings:o,token:s,askTime:i,waits:a}=e,c=this.#t,{failing:l,after:d="",
failuresAfter:u=""}=c;a&&this.tag&&o.fair!==!1&&(this.#r??=this.#e.channels.listen(yt(r.lock),this.#a)),this.#n=e,this.#o=
!1,c.readFor=c.calls();let m=[s,o.ttl,o.recordTtl,i?1:"",l?u:"",d],h=await Je(this.#e,Qt,Xi,e,m,t),{outcome:f,fence:p=0}=h;
if(f==="kept"&&this.#s&&this.#r?.resubscribe(e),this.#s=!1,f==="kept"||f==="failed")return{...h,outcome:"served"};if(f===
"granted"&&!p)throw L([f]);return f==="granted"||f==="spent"?{...h,outcome:f}:(c.waitedFor=c.readFor,c.failuresAfter??=p,
c.after??=p,d===""&&c.joins?{...h,outcome:"served"}:{...h,outcome:"busy",neverExpires:i&&h.left<0,pause:f==="flying"?this.#i(
e):void 0})}#i(e){let t=this.#r;if(t?.subscribe(e),!!t?.isSubscribed)return this.#s=!this.#o,Math.min(t.heartbeat,this.#t.
longestPause)}};var Jn=n=>n(1/0),Vt=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async acquire(e,t){let{context:r}=this.#t,
{keys:o,settings:s,token:i}=e,a=this.#n;a.readFor=a.calls();let c=await(a.after===void 0?this.#r(e,t):this.#o(e,t)).catch(
()=>{});if(c)return c;let l=await this.#e.acquire(e,t);if(l.outcome==="busy"&&(a.waitedFor=a.readFor),l.outcome!=="grant\
ed"||a.after===void 0)return l;let d;try{d=await this.#o(e,t)}catch(u){throw M(r,{keys:o,settings:s,token:i}),{outage:{...x(
u),givesBack:!0}}}return!d||d.result===void 0&&a.waitedFor===void 0?l:(M(r,{keys:o,settings:s,token:i}),d)}async#r(e,t){
let{majority:r}=this.#t,o=a=>Je(a,ze,["free"],e,[1],Jn),s=a=>{let c=a.flatMap(({answer:l})=>l?.fence??[]);return c.length<
r?void 0:{last:Math.max(...c)}},{last:i}=(await this.#t.decide(e.settings,t,o,s)).verdict;this.#n.after=this.#n.failuresAfter=
i}async#o(e,t){let{servers:r,majority:o}=this.#t,s=u=>Je(u,ze,["kept","failed","free"],e,[],Jn),i=(u,m)=>{let h=u.flatMap(
({answer:y})=>y?.fence?[y]:[]),f=({fence:y})=>h.filter(w=>w.fence===y).length,[p]=h.sort((y,w)=>f(w)-f(y)),g=p?f(p):0;if(g>=
o)return{found:p};if(!(g+m>=o)){if(Q(u)>r.length-o)throw this.#t.outage(u);return{}}},{found:a}=(await this.#t.decide(e.
settings,t,s,i)).verdict,c=this.#n,l=a?.fence??0;if(a?.outcome==="kept"&&l>(c.after??0))return{...a,outcome:"served"};let d=c.
failing&&l>(c.failuresAfter??1/0);return c.failuresAfter??=l,a?.outcome==="failed"&&d?{...a,outcome:"served"}:void 0}async publish(e,{
value:t,ttl:r},o){let{majority:s}=this.#t,i=a=>Je(a,Bt,["held","gone"],e,[e.token,r,t],Jn).catch(c=>{throw dt(c,t)});await this.#t.
decide(e.settings,o,i,(a,c)=>{let l=O(a,"held").length;if(l>=s)return a;if(!(l+c>=s)){if(l+Q(a)>=s)throw this.#t.outage(
a);return a}})}};var zi=1e3,Po=new WeakMap;function No(n){let e=Po.get(n)??new Zn(n);return Po.set(n,e),e}var Zn=class{calls=0;#e;#t=new Map;constructor(e){
this.#e=e}async board(e,{settings:t,began:r,number:o},s,i){let a=r+t.wait-Math.min(zi,t.wait/4);for(await void 0;;){if(this.#e.
closing)throw W();let c=a-this.#e.clock.monotonic(),l=this.#t.get(e);if(!l)return this.#n(e,i);if(c<=0)return i();let d=await Ji(
this.#e,t,c,l);if(!(!d||o>(d.upTo??o))){if("text"in d)return{text:d.text,fence:d.fence};if("thrown"in d&&s)return{thrown:s(
d.thrown)}}}}async#n(e,t){let r=()=>{},o=new Promise(i=>{r=i});this.#t.set(e,o),o.then(()=>this.#t.delete(e));let s;try{
return s=await t(()=>r(void 0)),s}finally{r(s)}}};async function Ji({clock:n,waits:e},{signal:t},r,o){let s=new A,i=t&&ut(
t,()=>s.cancel(t.reason)),a=n.monotonic(),c=_(n,r,()=>o,s),l={until:a+r,over:()=>c,end:()=>s.cancel(W())};e.add(l,a);try{
return await c}catch{if(s.cancelled)throw s.cancelled.reason;return}finally{i?.(),e.delete(l)}}var Zi=5e3,Yt=class{settings;began;number;isUnconfirmed=!1;#e;#t;#n;#r;#o;constructor(e,t,r,o){let{store:s,clock:i}=e,{quorum:a}=s;
this.#e=e,this.#t=t,this.#n=o,this.#r=No(e),this.#o=o.share??(a?.servers??[s]).every(({transport:c})=>c?.sharesProcess),
this.settings=r,this.began=i.monotonic(),this.number=++this.#r.calls}async run(e){let{decode:t,accept:r,fresh:o,failing:s}=this.#n,
{name:i,lock:a}=this.#t,c=l=>l instanceof ue?l:new ue(i,{cause:l});for(let l=o?void 0:0;;){let d=m=>this.#s(e,l,m),u=this.#o&&
l!==void 0?await this.#r.board(`${l} ${a}`,this,s?c:void 0,d):await d();if("thrown"in u)throw u.thrown;if("result"in u)return u.
result;if("text"in u){let m=await t(u.text);if(await r(m))return m}l=u.fence}}async#s(e,t,r=()=>{}){let{settings:o,began:s}=this,
{store:i,clock:a}=this.#e,{failing:c,pause:l}=this.#n,{name:d}=this.#t,{quorum:u}=i,m=this.#o&&!u&&t===void 0&&o.wait>0,
h=()=>this.#r.calls,f={failing:c,longestPause:l,joins:m,after:t,failuresAfter:t||void 0,calls:h},p=u&&new Vt(i,u,f),g={...o,
wait:o.wait&&Math.max(1,s+o.wait-a.monotonic()),retry:gn=>Math.min(Et(gn,o,a),l)},y=p??new Kt(i,f),w=new Z(this.#e,this.#t,
g,!1,y),T=await w.run().catch(gn=>{throw ea(gn,Math.round(a.monotonic()-s))}),{outcome:v,result:C}=T,B=T.fence;if(v==="s\
erved")return C!==void 0?{text:C,fence:B,upTo:f.readFor}:m?{fence:B}:{thrown:new ue(d),upTo:f.waitedFor};let K=N.granted(
this.#e,w,T);K.signal().addEventListener("abort",r);let pn=t===0?void 0:{ttl:1,value:`${B} `},[at,Us]=await this.#a(e,K,
pn);at.upTo=h();let Or=()=>K.signal().aborted?void 0:Us;p?await this.#i(p,K,Or()):K.result=Or;let Ar=await K.releaseQuietly();
if(Ar&&"text"in at)throw V(d,Ar,at.result);return p||(this.isUnconfirmed=!K.isFreed),at}async#a(e,t,r){let{encode:o,decode:s,
lifeOf:i,failing:a}=this.#n,c=t.fence,l=d=>this.#c(P(this.#t.name,"store the result of",d));try{let d=await e(Ge(t)),u=await o(
d);J(u,1/0)||E("The result of encode",u&&Object(u),"well-formed text");let m={text:u,fence:c,result:await s(u)},h=i(d);return[
m,h?{ttl:h,value:`${c} =${u}`,refused:l,instead:r}:r]}catch(d){return[{thrown:d},a?{ttl:Zi,value:`${c} !`,refused:l}:void 0]}}async#i(e,t,r){
if(!r)return;let{clock:o}=this.#e,{commandTimeout:s}=this.settings,i=Math.min(t.until,o.monotonic()+s);try{await F({clock:o,
name:this.#t.name,commandTimeout:s,until:i},"store the result of",a=>e.publish(t,r,a))}catch(a){this.#c(a),this.isUnconfirmed=
!0,await this.#i(e,t,r.instead)}}#c(e){let{emit:t,clock:r}=this.#e,{owner:o}=this.settings,s=r.monotonic()-this.began;t?.(
{type:"failed",name:this.#t.name,ms:s,attempts:1,owner:o,during:"release",error:e})}};function ea(n,e){if(!yn(n,"TIMEOUT"))
return n;let t=n.message.replace(` ${n.waited} ms`,` ${e} ms`);return Object.assign(n,{waited:e,message:t})}var $o=["keep","encode","decode","onFailure","fresh","accept","share"],Xt=30*864e5,Io=1e3,ta=n=>n===void 0?"":JSON.stringify(
n),na=n=>n===""?void 0:JSON.parse(n);function _o(n){let{keep:e,encode:t=ta,decode:r=na,onFailure:o="retry",fresh:s=!1,accept:i=()=>!0,
share:a,...c}=Object(n);o!=="retry"&&o!=="fail"&&E("onFailure",o,'"retry" or "fail"');for(let[h,f]of Object.entries({encode:t,
decode:r,accept:i}))typeof f!="function"&&E(h,f,"a function");for(let[h,f]of Object.entries({fresh:s,share:a??!0}))typeof f!=
"boolean"&&E(h,f,"a boolean");if(c.fence===!1)throw new k("fence: false: singleFlight always needs a fence.");if(c.fair===
!0)throw new k("singleFlight takes no fair: true: it has no line, as all callers get the result at once.");let l=o==="fa\
il",d=typeof e=="function"?void 0:oa(e),u=Math.min(d===void 0?Io:(d||Xt)/2,l?Io:Xt);return{encode:t,decode:r,accept:i,fresh:s,
share:a,failing:l,lifeOf:h=>d??ra(e(h)),pause:u}}function ra(n){return Math.min(Xt,U("keep",typeof n=="number"?Math.floor(
n):n,0,1/0))}function oa(n){let e=Number(typeof n=="string"?Number.NaN:n);return e>0&&e<1e3&&E("keep",n,`"${e}s" or "${e}\
ms": below 1000 a bare number is ambiguous`),U("keep",n,0,Xt)}async function mf(n,e,t,r){return await Mo(n,e,t,r).result}async function hf(n,e,t){let r={keep:0,encode:()=>"",decode:()=>{}},
{call:o,result:s,server:i}=Mo(n,e,{...t,...r,fresh:!0,share:!1},()=>{});if(await s,!o.isUnconfirmed)return;let a=x("the \
release was not confirmed");throw P(e,"delete the result of",{...a,server:i,hint:"Call deleteResult again"})}function Mo(n,e,t,r){
let o=Object(n);if(!o[_e])throw new k("singleFlight() takes locks made by createLocks of the same copy of holdfast. Use \
one version, and load both by import, or both by require.");typeof r!="function"&&E("compute",r,"a function");let s=_o(t),
{context:i,settingsFor:a,keysFor:c,watch:l}=o[_e](),d=a({...t,fence:!0},!0,$o);if(d.limit>1||d.steal)throw new k("single\
Flight takes no limit, mode or steal: one caller computes, and all get the result.");let u=new Yt(i,c(e),d,s),m=l?l(e,r,
h=>u.run(h)):u.run(r);return{call:u,result:H(d.waitUntil,m),server:i.store.transport?.server}}var Uo=`Add to your wrangler configuration, in wrangler.jsonc

"durable_objects": { "bindings": [{ "name": "LOCKS", "class_name": "LocksObject" }] },
"exports": { "LocksObject": { "type": "durable-object", "storage": "sqlite" } }
// If it has "migrations", add to those instead of "exports": { "tag": "locks", "new_sqlite_classes": ["LocksObject"] }

or, only if the project has no wrangler.jsonc or wrangler.json, in wrangler.toml

[[durable_objects.bindings]]
name = "LOCKS"
class_name = "LocksObject"

[exports.LocksObject]
type = "durable-object"
storage = "sqlite"
# If it has [[migrations]], add one instead of [exports], with tag = "locks" and new_sqlite_classes = ["LocksObject"]`,tr=`${Uo}\


and to the Worker's main module

export { LocksObject } from "holdfast/durable-object";
`,sa=`Its class needs the storage SQLite. A class that was deployed without it keeps the old one: export LocksObject by \
another name as well, and use that name below. ${Uo}
`,er=1e3,Do=n=>({hint:n,definitive:!0,retryAfter:1/0}),ia=[[/free tier/i,{hint:"Wait until midnight UTC, or take the pai\
d plan",definitive:!0}],[/Too many (API requests|subrequests)/i,Do("Take fewer locks in one invocation, or raise the lim\
it of this Worker")],[/depth limit exceeded/i,Do("Let this request pass through fewer Workers and objects")],[/^Worker ".*" not found/,
{hint:"The binding's script_name names it: start its wrangler dev too",definitive:!0}],[/not declared to use SQLite/,{hint:sa}],
[/overloaded/i,{hint:"Too many callers want this name at once: shorten wait, or use several names",retryAfter:er}],[/too much load/i,
{hint:"Use fewer new names at once",retryAfter:er}],[/^internal error/,{hint:`Try again later. If every call fails, the \
Worker has no such class. ${tr}`}]];function nr(n){return ia.find(([e])=>e.test(n))?.[1]??{hint:"Try again later"}}function rr({
message:n,retryable:e,overloaded:t}){let{retryAfter:r=t?er:void 0,...o}=nr(n);throw Object.assign(new Error(n),o,{platform:{
retryAfter:r,marks:{retryable:e,overloaded:t}}})}var aa={acquire:ke,extend:be,release:Y,force:Ee,query:Te,scan:ae,join:vt,"line-acquire":At,"line-release":Ke,"shared-acq\
uire":Lt,"shared-extend":Ct,"shared-release":Pt,"shared-query":Nt,"quorum-acquire":qt,"quorum-extend":Ft,"quorum-repair":Xe,
"quorum-release":Ht,"quorum-query":Gt,"flight-acquire":Qt,"flight-query":ze,"flight-store":Bt,"result-release":Qe+Y,"res\
ult-line-release":Qe+Ke},zt=new Map(Object.entries(aa).map(([n,e])=>[e,n]));var jo=new RegExp(`^(\\d*)(\\+${se})?(.*)$`,"s");function or(n,e){let[,t="",r]=jo.exec(n??"")??[];return r===`+${S(e)}`?
t:""}function b(n,e=-1,t="",r=""){return[n,e,t,`=${I(r)??""}`]}function Jt(n,e,t,r,o,s){let i=n.time(),a=Math.max((Number.
parseInt(t,10)||0)+1,i);if(a>Number.MAX_SAFE_INTEGER)throw new Error("ERR the last fence of this name is too large");let c=r.
replaceAll("+",".").slice(0,168);return n.set(e,`${a}+${o}${c}`,Math.ceil((a-i)/1e3)+Number(s)),String(a)}function sr(n,[
e,t],r,[o="",s,i=""]){let a=r===o?n.pttl(e):Number(s),c="";if(i!==""){let l=n.get(t)??"",d=l.indexOf(S(o));if(d>=0&&!(r!==
void 0&&l[d-1]==="+"))return b("spent");c=d<0?Jt(n,t,l,l.replace(/^\d*/,""),S(o),i):/^\d+/.exec(l)?.[0]??""}return r!==o&&
n.set(e,o,a),b("granted",a,c)}var Zt=(n,[e],[t="",r])=>n.get(e)!==void 0?null:(n.set(e,t,Number(r)),"OK"),Ze=(n,e,t)=>{let[
r]=e,[o,,,s]=t,i=n.get(r);if(i===void 0||i===o||i===`?${o}`)return sr(n,e,i,t);let a=/^\??t[\w-]+:/.test(i)?"relayed":"b\
usy";return b(a,s==="1"?n.pttl(r):-1,"",i)},en=(n,[e,t],[r="",o])=>{let s=n.get(e)?.replace(`?${r}`,r);return s===r?(o&&
n.prolong(e,Number(o)),n.get(e)!==r&&n.set(e,r,n.pttl(e)),b("held",o?Number(o):n.pttl(e))):n.get(t)?.includes(`!${S(r)}`)?
b("forced",-1,"",s):b(s!==void 0&&s!==`.${r}`?"busy":"gone",-1,"",s)},qo=(n,[e,t],[r,o,s,i])=>{if(n.get(e)!==r)return b(
"gone");n.prolong(e,Number(o));let[,a,c]=/^(\d*)([\s\S]*)$/.exec(n.get(t)??"")??[];return Number(a)<Number(i)&&n.set(t,`${i}${c}`,
Math.max(n.pttl(t),Number(s))),b("held",Number(o))},te=(n,[e,t],[r="",o,s])=>{let i=n.get(e);if(i===r||i===`?${r}`)return o===
"0"?n.delete(e):n.set(e,`.${r}`,Number(o)),b("freed");if(i===`.${r}`)return b("freed");let a=n.get(t)??"",c=a.indexOf(S(
r));if(c>=0&&a[c-1]==="!")return b("forced");if(c>=0||!s)return b("gone");let[,l,d,u=""]=jo.exec(a)??[],m=`${l||"0"}${d??
""}.${S(r)}${u.slice(0,144)}`;return n.set(t,m,Math.max(n.pttl(t),Number(s))),b((d??"").length+u.length<192?"unrecorded":
"gone")};function ir(n){return(e,t,r)=>{let[o="",s]=[r.at(-1),r.at(-2)];return e.get(t[0])===r[0]&&e.set(t.at(-1),o,Number(
s)),n(e,t,r)}}function ar(n,e){Ne(n.get(e))&&n.publish(yt(e),"ended")}var Fo=(n,[e,t],[r="",o,s="",i])=>{let a=n.get(e),
c=n.get(t)??"";if(a===r)return b("granted",n.pttl(e),/^\d+/.exec(c)?.[0]);if(a===void 0||a!==i)return b(a===void 0?"gone":
"busy",-1,"",a);let l=c.replace(/^\d*/,""),[,d]=/^[.?]?(t[\w-]+)/.exec(a)??[];if(d?.length===23){let m=l.indexOf(d);m>=0&&
(l=l.slice(0,m-1)+l.slice(m+23)),l=(a[0]==="."?".":"!")+d+l}let u=Jt(n,t,c,l,S(r),s);return ar(n,e),n.set(e,r,Number(o)),
b("granted",Number(o),u)},ca=(n,[e,t],[r])=>{let o=n.get(e);if(o===void 0)return b("free");let s=n.pttl(e);if(r==="1")return[
"held",s,"",`=${o}`];if(o[0]===".")return b("kept",s);let[,i]=/^t(\d+):$/.exec(o)??[];return i?b("shared",s,i):b("held",
s,or(n.get(t),o.replace(/^\?/,"")),o)},Ho=(n,e,t)=>{let r=ca(n,e,t);return e[2]?[...r,la(n,e[2])]:r};function la(n,e){return JSON.
parse(n.get(e)??"[]").filter(([,r])=>r<=Re).length}var Re=1e12,cr=(n="")=>n.slice(0,-1).replace(/\\(.)/gs,"$1"),Go=(n,e,[
,t])=>{let r=cr(t);return["=0",...n.keys().filter(s=>s.startsWith(r)).map(s=>`=${s}`)]};function Wo(n=""){let[,e,t,r]=/^([1-9]\d*) ([=!])([\s\S]*)$/.exec(n)??[];return{fence:e,kind:t,text:r}}function Qo(n,e){
return String(Number.parseInt(n.get(e)??"",10)||n.time())}var Bo=(n,e,t)=>{let[r,o,s=""]=e,{fence:i,kind:a,text:c}=Wo(n.
get(s)),[,,,,l="",d=""]=t,u=h=>h!==""&&Number(i)>Number(h);if(a==="="&&u(d))return["kept",-1,i,`=${c}`];if(a==="!"&&u(l))
return["failed",-1,i,"="];let m=Ze(n,[r,o],t);return m[0]==="granted"?a==="!"&&n.delete(s):d===""?m[2]=Qo(n,o):a&&(m[2]=
i),m[0]==="relayed"&&Ne(t[0])&&Ne(n.get(r))&&(m[0]="flying"),m},Ko=(n,[,e,t=""],[r])=>{if(r==="1")return["free",-1,Qo(n,
e),"="];let{fence:o,kind:s,text:i}=Wo(n.get(t));return s?[s==="="?"kept":"failed",-1,o,`=${i}`]:["free",-1,"","="]},Vo=(n,[
e,,t=""],[r,o,s=""])=>{let i=Number.parseInt(n.get(t)??"",10)||0,a=Number.parseInt(s,10);return i===a?["held",-1,"","="]:
i>a||n.get(e)!==r?["gone",-1,"","="]:(n.set(t,s,Number(o)),["held",-1,"","="])};var tn=17e11,da=3e3,ua=6e4,fa=45e3,et=class{#e;#t;members;constructor(e,t){if(this.#e=e,this.#t=t,this.members=JSON.parse(
e.get(t)??"[]"),!e.hears)return;let r=Math.floor(e.time()/1e3)+da;for(let o of this.members)o[1]>Re&&e.hears(o[0])&&(o[1]=
r)}score(e){return this.members.find(([t])=>t===e)?.[1]}set(e,t){this.members=this.members.filter(([r])=>r!==e),this.members.
push([e,t]),this.members.sort(([r,o],[s,i])=>o-i||(r<s?-1:1))}save(e=this.#e.pttl(this.#t)){this.#e.set(this.#t,JSON.stringify(
this.members),e)}isRefreshed(e){return!!this.#e.hears?.(e)&&this.#e.pttl(this.#t)>fa}leave(...e){e.some(t=>this.score(t)!==
void 0)&&(this.members=this.members.filter(([t])=>!e.includes(t)),this.members.some(([,t])=>t<=Re)?this.save():(this.members=
[],this.#e.delete(this.#t)))}},ma=12e3,Oe=class{queue;now;place;token;last;entries;mark;#e;#t;#n;constructor(e,t,[r="",,
o="",s=""]){this.#e=e,this.#t=t,this.#n=o,this.queue=new et(e,t[2]??""),this.now=Math.floor(e.time()/1e3),this.token=r,this.
place=`${s} ${r}`;let[,i="",a=""]=/^(\d*)([\s\S]*)$/.exec(e.get(t[1])??"")??[];this.last=i,this.entries=a;let c=a.indexOf(
S(r));this.mark=c<0?"":a[c-1]}grant(e){return Jt(this.#e,this.#t[1],this.last,this.entries,S(e),this.#n)}leave(){this.queue.
leave(this.place,S(this.token))}first(){let e=[],t;for(let[r]of this.queue.members.slice(0,200)){let[,o,s]=/^(\S+) (.*)$/s.
exec(r)??[];if(t||!o||!s)break;let[i,a]=[S(s),Math.floor((this.queue.score(o)??0)-this.now)];a>0&&a<ma&&!this.entries.includes(
i)?t={place:r,address:o,token:s,id:i,left:a}:e.push(r,i)}return this.queue.leave(...e),t}wake(e,t=""){e&&e.address!==e.id&&
this.#e.publish(e.address,e.id+t)}handOn(){let e=this.first();if(!e||e.token===this.token)return;this.queue.leave(e.place,
e.id);let t=this.grant(e.token);return this.#e.set(this.#t[0],`?${e.token}`,e.left),this.wake(e,` ${t}`),`?${e.token}`}stand(e,t,[
,,,r="",o,s]){let{queue:i,place:a,now:c}=this;if(!o)return b("busy",t,"",e);let l=i.score(a)===void 0;if(i.set(r,c+Number(
o)+(r===S(this.token)?0:.25)),l){i.members=i.members.filter(([,m])=>m<=Re||m>c);let u=s?0:i.members.filter(([,m])=>m<=Re).
at(-1)?.[1]??0;i.set(a,Math.max(u+1,c-tn-Number(s)))}(l||!i.isRefreshed(r))&&i.save(ua);let d=i.members.findIndex(([u])=>u===
a);return e[0]==="?"?["handed",t,"",`=${e}`,d]:[...b(d||/^(\.|t[\w-]+:)/.test(e)?"waiting":"watch",t,"",e),d]}},Yo=(n,e,t)=>{
let[r]=e,[o="",s,,,,i,a]=t,c=n.get(r);if(c===void 0&&!i&&!a||c===o||c===`?${o}`)return sr(n,e,c,t);let l=new Oe(n,e,t);if(l.
mark)return l.leave(),b("spent");if(c??=l.handOn(),c!==void 0)return l.stand(c,n.pttl(r),t);l.leave();let d=l.grant(o);return n.
set(r,o,Number(s)),b("granted",Number(s),d)},lr=(n,e,t)=>{let[r,,o=""]=e,[s="",i,,a,c="",l]=t,d=n.get(r),u=d===s||d===`?${s}`;
if(u&&ar(n,r),n.get(o)===void 0)return te(n,e,t);let m=new Oe(n,e,t),[[h]=[]]=m.queue.members;if(m.leave(),u&&i==="0"){let f=/^(\d{16}\+|$)/.
test(m.last+m.entries)&&n.time()>Number(m.last);if(h===`${a} ${c}`&&f&&!m.entries.includes(S(c)))return m.queue.leave(h),
n.set(r,c,Number(l)),Number(m.grant(c));if(m.handOn())return b("freed")}else(u||h===m.place)&&m.wake(m.first());return te(
n,e,t)};var Xo=(n,e,t)=>{let r=en(n,e,t);return r[0]==="gone"&&(r[2]=String(n.time())),r},zo=(n,[e,t],[r="",o,s="",i,a])=>{let c=S(
r),l=n.get(t)??"",[,d="",u=""]=/^(\d*)([\s\S]*)$/.exec(s?l:"")??[],m=u.indexOf(c),h=m<0?"":u[m-1],f=n.time();if(n.get(e)===
void 0&&o&&h!==","&&h!=="!"&&f<=Number(a)&&n.set(e,r,Number(o)),n.get(e)!==r)return b("gone");if(!s)return b("held",n.pttl(
e));let p=Math.max(Number(i),Number(d)||0);if(h!=="+"||Number(d)<p){let g=m<0?u:u.slice(0,m-1)+u.slice(m+c.length),y=`${p}\
+${c}${g.replaceAll("+",".").slice(0,168)}`;n.set(t,y,Math.max(0,Math.ceil((p-f)/1e3))+Number(s))}return b("held",n.pttl(
e),String(p))},Jo=(n,e,t)=>{let r=te(n,e,t),[,o]=e,s=n.get(o)??"",i=S(t[0]??""),a=s.indexOf(i)-1;return t[2]&&a>=0&&"+.".
includes(s[a])&&n.set(o,`${s.slice(0,a)},${i}${s.slice(a+1+i.length)}`,n.pttl(o)),r},Zo=(n,[e,t])=>{let r=n.get(e);if(r===
void 0)return b("free");let o=or(n.get(t),r);return["held",n.pttl(e),o,`=${r}`]};var dr=2e4,ha=n=>$(n)>1?$(n):0,tt=class{#e;#t;#n;#r;held;ends;shares;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=r,
this.#r=o,this.held=e.get(t),this.shares=/^t(\d+):$/.exec(this.held??"")?.[1],this.ends=new Map(JSON.parse(e.get(r)??"[]"))}forget(){
let e=[...this.ends].filter(([,t])=>Math.abs(t)<=this.#r-dr);if(e.length){for(let[t]of e)this.ends.delete(t);this.save(this.#e.
pttl(this.#n))}}save(e){this.ends.size?this.#e.set(this.#n,JSON.stringify([...this.ends]),e):this.#e.delete(this.#n)}inside(){
return[...this.ends.values()].filter(e=>e>this.#r).length}longest(){return[...this.ends].filter(([,t])=>t>this.#r).sort(
([t,r],[o,s])=>s-r||(t<o?1:-1)).slice(0,1e3)}setExpiry(){let e=Math.ceil(Math.max(...this.ends.values(),0))||this.#r;this.
shares&&e>this.#r&&this.#e.set(this.#t,this.held,e-this.#r),this.save(Math.max(0,e-this.#r)+dr)}open(e){for(let[t]of this.
longest())this.ends.set(t,.25-this.#r);for(let[t,r]of this.ends)r>this.#r&&this.ends.delete(t);this.shares=e,this.held=`\
t${e}:`}admit(e){for(let t=0;t<64;t++){let r=e.first();if(!r||r.token===e.token)return!0;let o=!this.ends.has(r.token);if(o&&
this.inside()>=ha(r.token))return!1;e.queue.leave(r.place,r.id),o&&(this.ends.set(r.token,this.#r+r.left+.5),e.wake(r,` ${this.
shares}`))}return!1}};function es(n,e,t){let r=new Oe(n,e,t),o=new tt(n,e[0],e[3]??"",r.now);return{line:r,holders:o}}var ts=(n,e,t)=>{
let[r]=e,[o="",s="",,,,i,a]=t,{line:c,holders:l}=es(n,e,t),{now:d,mark:u}=c,{ends:m}=l,{held:h}=l,f=m.get(o);function p(){
return(f===void 0||f%1>0)&&(l.forget(),f=d+Number(s),m.set(o,f)),c.leave(),l.admit(c),l.setExpiry(),b("granted",f-d,l.shares)}
function g(T){return l.open(T),f=void 0,p()}if(h===`?${o}`)return g(u==="+"?c.last:c.grant(o));if(l.shares&&f&&f>d)return p();
if(f!==void 0||u)return c.leave(),b("spent");if((i||a)&&(h??=c.handOn()),h===void 0)return g(c.grant(o));let y=$(o),w=n.
pttl(r);if(l.shares){if(l.admit(c)&&l.inside()<y)return p();l.setExpiry();let T=[...m.values()].filter(v=>v>d).sort((v,C)=>C-
v);T.length>=y&&(w=Math.floor(T[y-1]-d))}return c.stand(h,w,t)},ns=(n,[e,t],[r="",o=""])=>{let s=Math.floor(n.time()/1e3),
i=new tt(n,e,t,s),{held:a,ends:c,shares:l}=i,d=c.get(r)??0;return d<=s||!l?b(a===void 0?"gone":d>s?"forced":"busy"):o?(d<
s+Number(o)&&(c.set(r,s+Number(o)),i.setExpiry()),b("held",Number(o))):b("held",Math.floor(d-s))},rs=(n,e,t)=>{let[r]=e,
[o="",s="0"]=t,{line:i,holders:a}=es(n,e,t),{now:c}=i,{held:l,ends:d}=a,u=d.get(o)??0,m=l===`?${o}`||!!a.shares&&u>c,h=!m&&
(u>c||u%1===-.75),[[f]=[]]=i.queue.members;return a.forget(),i.leave(),d.set(o,h?.25-c:-c),m&&a.shares&&s!=="0"&&d.set(`\
.${o}`,c+Number(s)),m&&!(a.shares&&a.inside()>0)?(i.handOn()||n.delete(r),a.save(dr)):(m&&a.admit(i),(s!=="0"||f===i.place)&&
i.wake(i.first()),a.setExpiry()),m?b("freed"):u&&!h?b("gone"):b(h&&l!==void 0?"forced":"unrecorded")},os=(n,[e,,,t=""])=>{
let r=Math.floor(n.time()/1e3);return new tt(n,e,t,r).longest().map(([o,s])=>`=${Math.floor(s-r)} ${o}`)};var nt={acquire:Ze,extend:en,release:te,force:Fo,query:Ho,scan:Go,join:qo,"line-acquire":Yo,"line-release":lr,"shared-ac\
quire":ts,"shared-extend":ns,"shared-release":rs,"shared-query":os,"quorum-acquire":Ze,"quorum-extend":Xo,"quorum-repair":zo,
"quorum-release":Jo,"quorum-query":Zo,"flight-acquire":Bo,"flight-query":Ko,"flight-store":Vo,"result-release":ir(te),"r\
esult-line-release":ir(lr)},ss=n=>nt[zt.get(n)];function ur(n){return(e,t,[r="",o="",s="",i="",a="",c,l=""])=>{let d=c?`${Date.now()-tn-Number(c)}`:"",u=n(e,t,[r,o,s,i,
a,d,l]),[m,h,,f,p]=u;return p===void 0?u:[p?"waiting":m==="watch"?"watch":"next",p||h,"",f,new et(e,t[2]).score(`${i} ${r}`)]}}
async function is(n,e){let[t,r=""]=n.slice(5),o=await e([...n.slice(0,5),t?`${Date.now()-tn-Number(t)}`:"",r,"0.25"]);if(!Array.
isArray(o)||o.length<5)return o;let[s,i,,a]=o,c=a.startsWith("=?t")?"handed":s==="watch"?"watch":"waiting";return s==="w\
aiting"?[c,-1,"",a,i]:[c,i,"",a,0]}var pa={"line-acquire":"line-acquire/2","shared-acquire":"shared-acquire/2","result-release":"release-leaving/1","result\
-line-release":"line-release-leaving/1"},as=[...zt].filter(([,n])=>!/^(scan|quorum-|flight-(query|store))/.test(n)),cs=n=>pa[n]??
`${n}/1`,ls=new Map([["set/1",Zt],["line-acquire/1",ur(nt["line-acquire"])],["shared-acquire/1",ur(nt["shared-acquire"])],
...as.map(([,n])=>[cs(n),nt[n]])]),ds=new Map(as.map(([n,e])=>[n,cs(e)]));function us(n,e){let t=Math.floor(n)*1e3;return e>=t&&e<t+999?e+1:t}var fs=3e5,ga=1,nn=class{#e;#t=[];#n=0;#r=0;constructor(e){this.#e=e,e.blockConcurrencyWhile(async()=>{this.#r=await e.storage.
getAlarm()??0})}transaction(e){this.#t=[];let t=this.#r;try{let r=this.#e.storage.transactionSync(e);for(let[o,s]of this.#t)
try{o.send(s)}catch{}return r}catch(r){throw this.#r=t,r}}time(){return this.#n=us(Date.now(),this.#n),this.#n}#o(e){let t=this.#e.
storage.kv.get(e);return t&&Date.now()<=t[1]?t:void 0}get(e){return this.#o(e)?.[0]}set(e,t,r){let o=Date.now();this.#e.
storage.kv.put(e,[t,o+r]),this.callBy(o+r+fs,1/0)}delete(e){this.#e.storage.kv.delete(e)}pttl(e){let t=this.#o(e);return t?
t[1]-Date.now():-2}prolong(e,t){let r=this.#o(e);r&&Date.now()+t>r[1]&&this.set(e,r[0],t)}keys(){return[...this.#e.storage.
kv.list()].map(([e])=>e).filter(e=>this.#o(e))}#s(e){return this.#e.getWebSockets(e).filter(({readyState:t})=>t===ga)}hears(e){
return this.#s(e).length>0}publish(e,t){let r=this.#s(e);for(let o of r)this.#t.push([o,t]);return r.length}isTold(e){return this.#t.
some(([,t])=>t.startsWith(e))}callBy(e,t=e+1e3){this.#r>Date.now()&&this.#r<=t||(this.#r=e,this.#e.storage.setAlarm(e))}async empty(){
let e=[...this.#e.storage.kv.list()].map(([,r])=>r[1]),t=Math.max(0,...e)+fs;if(t>Date.now())return this.callBy(t);this.#r=
0,await this.#e.storage.deleteAlarm(),await this.#e.storage.deleteAll()}};var fr=(n="")=>n.matchAll(new RegExp(`\\["(\\S+) (${se})`,"g")),ya=3e3,rn=class{#e;#t;constructor(e,t){this.#e=e,this.#t=
new nn(this.#e)}async fetch(e){let{pathname:t,searchParams:r}=new URL(e.url),o=t.slice(1);if(o==="listen/1")return this.#r(
r.get("channel")??"");let s=ls.get(o);if(!s)return mr(`the object does not know ${o}, as it runs an older version of hol\
dfast`,"Deploy the Worker that has the class LocksObject, to all of its traffic");let[i,a]=await e.json();try{return Response.
json(this.#t.transaction(()=>this.#n(s,i,a)))}catch(c){let{message:l}=c;return/SQLITE_TOOBIG/.test(l)?mr("ERR max size e\
xceeded: an object stores 2 MB under a key"):mr(l,nr(l).hint)}}#n(e,t,r){let[o]=t,[[,,s]=[]]=fr(this.#t.get(D+o)),i=e(this.#t,
t,r),[[,a="",c=""]=[]]=fr(this.#t.get(D+o));return c&&(c!==s&&!r[0]?.startsWith(c)&&!this.#t.isTold(c)&&this.#t.publish(
a,c),this.#t.callBy(Date.now()+Math.max(this.#t.pttl(o),0)+1)),i}#r(e){let{0:t,1:r}=new WebSocketPair;return this.#e.acceptWebSocket(
r,[e]),new Response(null,{status:101,webSocket:t})}async alarm(){let e=this.#t.keys().find(r=>r.startsWith(D));if(!e)return this.#t.
empty();let t=this.#t.pttl(e.slice(D.length));this.#t.transaction(()=>{if(this.#t.callBy(Date.now()+(t<0?ya:t+1)),!(t>=0)){
for(let[,r="",o=""]of fr(this.#t.get(e)))if(this.#t.publish(r,o))return}})}webSocketClose(e){e.close()}};function mr(n,e){
return Response.json({error:n,hint:e},{status:400})}async function ms(n,e){let t=!1,r=()=>{};async function o(){let i=await e();if(i.accept(),t)return i.close();r=()=>i.close(),
i.addEventListener("message",({data:a})=>t||n(a)),i.addEventListener("close",()=>{s()})}async function s(){for(let i=250;!t;i=
Math.min(2*i,3e4)){if(await new Promise(c=>{let l=setTimeout(c,i*Math.random());r=()=>{clearTimeout(l),c()}}),t)return;let a=await o().
then(()=>!0,()=>!1);if(t||n(""),a)return}}return await o(),()=>{t=!0,r()}}var pm=rn,wa=3e4;function gm(n,{locationHint:e}={}){if(typeof n?.idFromName!="function")throw new TypeError(`durableObje\
ct(): the Worker has no such binding. ${tr}`);async function t(i,a,c){let d=await n.get(n.idFromName(i),e?{locationHint:e}:
void 0).fetch(`http://holdfast/${a}`,c).catch(rr);if(d.status===200||d.status===101)return d;d.status!==400&&rr(new Error(
await d.text?.()||`HTTP ${d.status}`));let{error:u,hint:m}=await d.json();throw hr(u,m)}async function r(i,a,c){let l=JSON.
stringify([a,c]);return(await t(a[0],i,{method:"POST",body:l})).json()}let o=!1;async function s(i,a,c){try{if(!o)return await r(
i,a,c)}catch(l){if(!l.message.startsWith("the object does not know"))throw l;o=!0}return is(c,l=>r(i.replace("/2","/1"),
a,l))}return{server:"The Durable Object",set:(i,a,{px:c})=>r("set/1",[i],[a,`${c}`]),async eval(i,a,c){let l=ds.get(i);if(l)
return(l.endsWith("/2")?s:r)(l,a,c);throw a.length?hr("ERR an object runs holdfast's own scripts only"):hr("each name ha\
s an object of its own, and none knows all names","Keep a list of your names yourself")},wakeups:{interval:wa,listen:(i,a,c="")=>ms(
a,async()=>{let l=`listen/1?channel=${encodeURIComponent(i)}`;return(await t(c,l,{headers:{upgrade:"websocket"}})).webSocket})}}}
var hr=(n,e)=>Object.assign(new Error(n),{definitive:!0,hint:e});var Ae=n=>n.replace(/[%\0]/g,encodeURIComponent),hs=n=>n.replace(/%(25|00)/g,decodeURIComponent),Le=n=>Array.from(new TextEncoder().
encode(n),e=>e.toString(16).padStart(2,"0")).join(""),on=n=>n.map(e=>JSON.stringify(e)).join(", ");function pr(n){let e=Kr(
n);if(typeof n?.release!="function"&&E("lease",n,"a lease from request, acquire or restore"),!e)throw new k("This is not\
 a lease of this copy of holdfast. Load all of it by import, or all by require.");if(e.isOfQuorum)throw new k("The guard\
 cannot check a lease of a quorum. Take the lock in this database alone.",{lockName:n.name});let t=$(e.token);if(t>1&&t<
1/0)throw new k('The guard cannot enforce a limit. Take the lock alone, or with mode: "shared" and no limit.',{lockName:n.
name});let{name:r,names:o=[r],fence:s}=n,i=e.keys.lock.slice(0,-e.keys.name.length);return{keys:o.map(a=>Ae(i+a)).sort(),
name:r,names:o,fence:s,ttl:e.ttl}}function ne(n){let{code:e="",originalCode:t,errno:r,cause:o,meta:s}=Object(n),i=s?.driverAdapterError??s??o;return i&&ne(
i)||`${t??(e==="ERR_POSTGRES_SERVER_ERROR"?r:e)}`}var rt=n=>`${ne(n)} ${ie(n)}`,sn=n=>/^(40001|40P01) |SQLITE_BUSY|database (table )?is locked/.
test(rt(n)),ps=n=>/^(25P03|CONNECTION_CLOSED) |is not queryable/.test(rt(n)),gs=n=>/^(42P01|3F000) |no such table/.test(
rt(n)),ys=n=>/^(23505|42P06|42P07|42710) /.test(rt(n)),ws="this user USAGE on the schema of the locks, and SELECT, INSER\
T, UPDATE and DELETE on their table",ks="Take a shorter name, or leave a smaller result",bs=n=>Object(n).hint===ks,ka=[[
/^28\w+ |SASL/,"Check the user and the password"],[/^3D000|file is not a database/,"Check the name of the database"],[/^42501 .*row-level/,
"Disable row level security on the table of the locks"],[/^42501/,`Grant ${ws}`],[/^42703|no such column/,"Another table\
 has this name: choose one by the option table"],[/^54000|TOOBIG|too big/,ks],[/readonly database/,"Open the file for wr\
iting"],[/Too many (API requests|subrequests)/i,"Wait less, or raise the limit of this Worker"],[/after calling end|^CONNECTION_ENDED|is not open|CLIENT_CLOSED/,
"Close the locks before their client"],[/^25006/,"Connect to the primary: a replica takes no locks",!0],[/^53300/,"Close\
 connections, or allow more",!0],[/SQLITE_BUSY|is locked/,"Another connection writes to this file: keep its transactions\
 short",!0]];function gr(n){let[,e,t]=ka.find(([r])=>r.test(rt(n)))??[];return e?Object.assign(new Error(ie(n)),{hint:e,
definitive:!t}):n}function Es(n,e){let t={HF003:"at each subscriber first, and then here",42501:"as a user who may"}[ne(
n)];return t?X(ie(n),`Make the table of the locks ${t}:

${e}
Then grant ${ws}`):gr(n)}var yr="holdfast:echo",ba=1500,Ea=6e5,Ta="Behind a pooler that shares connections pass { wakeups: false }, or connect th\
e locks to PostgreSQL itself";function Ts(n,e){return Ss(n,e,({message:t,ended:r})=>{let o=new n.Client(n.options);o.on(
"notification",({channel:a,payload:c})=>t(a,c)),o.on("error",r),o.on("end",()=>r(new Error("the connection was closed")));
let s=o.connect().then(()=>o.unref?.()),i=a=>c=>(s=s.then(()=>o.query(`${a} "${c.replaceAll('"','""')}"`)),s);return{opened:s,
subscribe:i("LISTEN"),unsubscribe:i("UNLISTEN"),close:()=>{o.end().catch(()=>{})}}})}function xs(n,e){return Ss(n,e,({message:t})=>{
let r=new Map;async function o(s){let i=r.get(s);r.delete(s),await(await i)?.unlisten()}return{opened:Promise.resolve(),
subscribe(s){let i=0,a=n.listen(s,c=>t(s,c),()=>i++&&t(s,""));return r.set(s,a),a},unsubscribe:o,close:()=>{Promise.allSettled(
[...r.keys()].map(o))}}})}function Ss(n,e,t){let r=0,o=()=>new Error("LISTEN hears nothing on this connection"),{listen:s}=Ut(
n,({message:i,ended:a})=>{if(Date.now()<r)throw o();let c=()=>{},l=new Promise(m=>{c=m}),d=t({ended:a,message:(m,h)=>m===
yr?h&&c():i(m,h)});async function u(){await d.opened,await d.subscribe(yr),await e(`NOTIFY "${yr}", 'echo'`,[]),await Ye(
l,ba).catch(()=>{throw r=Date.now()+Ea,o()})}return{...d,opened:u(),close(){c(),d.close()}}});return{listen:(...i)=>s(...i).
catch(a=>{let c=/^LISTEN/.test(a.message)?Ta:"Check that PostgreSQL accepts one more connection from here";throw Object.
assign(a,{hint:c})})}}var an="Give the locks a client of their own, such as new Pool({ max: 2 }) of pg";function ln(n){return(...e)=>e.every(t=>typeof Object(
n)[t]=="function")}function Rs(n){let e=n,t=ln(n);if(t("escapeId"))throw new TypeError("database() does not support MySQ\
L. Use PostgreSQL, SQLite or Redis.");if(t("authenticate"))throw new TypeError(`database() does not support Sequelize. ${an}\
.`);if(t("parallelize")||t("getDatabaseInstance"))throw new TypeError("database() does not support the package sqlite3. \
Open the file with node:sqlite or better-sqlite3.");if(t("savepoint")||t("rollback")||t("release"))throw new TypeError(`\
database() takes no transaction, and no connection from a pool. ${an}.`);if(t("select")||t("selectFrom")||t("$transactio\
n"))throw new TypeError(`database() takes no query builder: that is for store.transaction(). ${an}.`);if(t("prepare","ba\
tch"))return{speaks:"sqlite",query:async(o,s)=>(await e.prepare(o).bind(...s).all()).results};if(t("prepare"))return{speaks:"\
sqlite",query:wr(e,Sa(e)),sharesProcess:!0};if(t("executeMultiple")&&e.protocol==="file")return{speaks:"sqlite",query:vs(
xa(e)),sharesProcess:!0};if(t("execute","batch"))return{speaks:"sqlite",query:async(o,s)=>(await e.execute({sql:o,args:s})).
rows};if(t("begin","unsafe")){let o=async(s,i)=>e.unsafe(s,i,{prepare:i.length>0});return{speaks:"postgres",query:o,sharesProcess:!0,
wakeups:t("listen")?xs(e,o):void 0}}if(!t("query"))throw new TypeError(`database() takes a client of PostgreSQL or SQLit\
e, not its address. ${an}.`);if(ot(e),t("Client")){let o=Ra(e);return{speaks:"postgres",query:o,sharesProcess:!0,wakeups:Ts(
e,o)}}let r=(o,s)=>e.query(o,s).then(i=>i.rows??i);return t("escapeLiteral")?{speaks:"postgres",query:vs(wr(e,r)),sharesProcess:!0}:
{speaks:"postgres",query:wr(e,r)}}var cn=()=>{};function ot(n){Object(n).off?.("error",cn).on("error",cn)}function wr(n,e){
return async(t,r)=>{if(n.isTransaction||n.inTransaction||/[TE]/.test(n.getTransactionStatus?.()??""))throw X("a transact\
ion is open on this connection","Give the locks a connection of their own");return e(t,r)}}function vs(n){let e=Promise.
resolve();return(t,r)=>{let o=e.then(()=>n(t,r));return e=o.then(cn,cn),o}}function xa(n){async function e(r,o){try{return(await n.
execute({sql:r,args:o})).rows}catch(s){throw sn(s)&&await n.reconnect?.(),s}}async function t(r,[...o]){let s=r.replace(
/\?/g,()=>`CAST(x'${Le(o.shift())}' AS text)`);try{return await n.executeMultiple(`BEGIN IMMEDIATE; ${s}; COMMIT; SELECT\
 abs((1 << 63) + changes())`),[{outcome:"written"}]}catch(i){if(/integer overflow/.test(`${i}`))return[];throw i}}return(r,o)=>(r.
startsWith("SELECT")?e:t)(r,o)}function Sa(n){return async(e,t)=>t.length?n.prepare(e).all(...t):[n.prepare(e).run()]}var va=1e4;
function Ra(n){let e=new Map,t=Object(n.options).query_timeout??va;return async(r,o)=>{if(e&&!e.has(r)){let s=[...r].reduce(
(i,a)=>(i*31+a.charCodeAt(0))%281474976710656,0);e.set(r,`holdfast_${s.toString(36)}`)}try{return(await n.query({name:e?.
get(r),text:r,values:o,query_timeout:t})).rows}catch(s){if(!/26000|42P05|0A000/.test(ne(s)))throw s;return e=void 0,(await n.
query({text:r,values:o,query_timeout:t})).rows}}}var kr="floor(extract(epoch FROM statement_timestamp()) * 1000)::bigint",Os=1752132708,As="holdfast.guarded",Ls=`SELECT \
current_setting('${As}')::int`,br=n=>`convert_from(decode('${Le(n)}', 'hex'), 'UTF8')`;function Cs(n="holdfast.locks"){let[
,e,t]=/^([a-z_][a-z\d_]{0,62})\.([a-z_][a-z\d_]{0,55})$/.exec(n)??[];if(!t)throw new TypeError(`database(): table is ${JSON.
stringify(n)}: expected "schema.table", in lower case.`);let r=`"${e}"."${t}"`,o=`CREATE TABLE ${r} (
  key text PRIMARY KEY,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state text NOT NULL
) WITH (fillfactor = 50);
CREATE INDEX ON ${r} (lives);`,s=f=>`hashtextextended('holdfast ${n} ' || ${f}, 0)`,i=f=>`WITH allowed AS (SELECT CASE
  WHEN $9::text <> 'grant' THEN true
  WHEN coalesce((SELECT version FROM ${r} WHERE key = $1::text), 0) = $2::text::bigint
  THEN pg_try_advisory_xact_lock(${s("$1::text")}) END AS ok),
written AS (${f} RETURNING 1)
SELECT CASE WHEN EXISTS (SELECT FROM written) THEN 'written' WHEN NOT ok THEN 'guarded' END AS outcome,
  (SELECT count(pg_notify(m->>0, m->>1)) FROM written, json_array_elements($10::text::json) AS m) AS messages,
  CASE WHEN $9::text = 'lazy' THEN set_config('synchronous_commit', 'off', true) END AS lazy
FROM allowed`,a="version, revision, fence, expires, lives, state",c="$3::text::bigint, $4::text::bigint, $5::text::bigin\
t, $6::text::bigint, $7::text::bigint, $8::text",l=i(`INSERT INTO ${r} (key, ${a}) SELECT $1::text, ${c} FROM allowed WH\
ERE ok ON CONFLICT DO NOTHING`),d=i(`UPDATE ${r} SET (${a}) = (${c})
  WHERE key = $1::text AND version = $2::text::bigint AND $11::text::bigint IN (revision, -1) AND (SELECT ok FROM allowe\
d)`),u="FROM pg_locks WHERE pid = session.pid AND locktype = 'advisory' AND granted",m=`SELECT pg_terminate_backend(pid)\
 FROM pg_stat_activity AS session
WHERE datname = current_database() AND state = 'active' AND wait_event IN ('ClientRead', 'ClientWrite')
  AND NOT EXISTS (SELECT FROM ${r} WHERE key = $1::text AND expires >= ${kr})
  AND ${s("$1::text")} IN (SELECT (classid::bigint << 32) | objid::bigint ${u} AND objsubid = 1)
  AND now() - state_change > (SELECT min(objid::bigint) * interval '1 ms' ${u} AND objsubid = 2 AND classid = ${Os})`;function h({
keys:f,names:p,fence:g,ttl:y}){let w=`FROM ${r} WHERE key IN (${f.map(br).join(", ")})`,T=`This lease is not the last on\
e of ${on(p)} in ${n}`;return`DO $holdfast$ DECLARE inside text; here text; setting text; BEGIN
${Oa}
${Aa(y)}
PERFORM set_config('${As}', '1', true);
PERFORM pg_try_advisory_xact_lock_shared(${Os}, ${y});
${f.map(v=>`PERFORM pg_advisory_xact_lock_shared(${s(br(v))});`).join(`
`)}
${La(w)}
IF (SELECT count(*) ${w} AND fence = ${g}) < ${f.length} THEN
  RAISE USING ERRCODE = 'HF001', MESSAGE = ${br(T)};
END IF;
END $holdfast$`}return{schema:`CREATE SCHEMA IF NOT EXISTS "${e}";
${o}
`,create:[`DO $holdfast$ BEGIN
IF to_regnamespace('"${e}"') IS NULL THEN CREATE SCHEMA "${e}"; END IF;
${o}
IF EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = '${e}' AND tablename = '${t}') THEN
  RAISE USING ERRCODE = 'HF003', MESSAGE = 'a publication would have the table of the locks, and stop at subscribers tha\
t lack it';
END IF;
END $holdfast$`],read:`SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint::text AS time, version::text, re\
vision::text, fence::text, state
FROM (SELECT) AS one LEFT JOIN ${r} ON key = $1::text`,write:(f,{from:p,revision:g,columns:y,kind:w,messages:T})=>[p?d:l,
[f,`${p}`,...y,w,JSON.stringify(T),...p?[`${g}`]:[]]],list:`SELECT key FROM ${r} WHERE starts_with(key, $1::text) AND ex\
pires >= ${kr}`,sweep:`DELETE FROM ${r} WHERE key IN (SELECT key FROM ${r} WHERE lives < ${kr} LIMIT 100 FOR UPDATE SKIP\
 LOCKED)`,endFrozen:m,guard:h}}var Oa=`BEGIN EXECUTE 'DO ''BEGIN COMMIT; END'''; EXCEPTION WHEN invalid_transaction_term\
ination THEN inside = SQLERRM; END;
BEGIN COMMIT; EXCEPTION WHEN invalid_transaction_termination THEN here = SQLERRM; END;
IF here <> inside THEN
  RAISE USING ERRCODE = 'HF002', MESSAGE = 'No transaction is open on this connection. Run the guard in the transaction \
that it guards';
END IF;`,Aa=n=>`FOREACH setting IN ARRAY ARRAY['idle_in_transaction_session_timeout', 'client_connection_check_interval'\
] LOOP
  EXIT WHEN version() LIKE '%emscripten%';
  BEGIN
    IF CAST(current_setting(setting) AS interval) NOT BETWEEN interval '1 ms' AND interval '${n} ms' THEN
      PERFORM set_config(setting, '${n}', true);
    END IF;
  EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END;
END LOOP;`,La=n=>`IF current_setting('transaction_isolation') <> 'read committed' THEN
  BEGIN PERFORM ${n} FOR SHARE; RAISE SQLSTATE 'HF100'; EXCEPTION WHEN SQLSTATE 'HF100' THEN NULL; END;
END IF;`;var Er="CAST((julianday('now') - 2440587.5) * 86400000 + 0.5 AS integer)";function Ps(n="holdfast_locks"){if(!/^[a-z_][a-z\d_]*$/.
test(n))throw new TypeError(`database(): table is ${JSON.stringify(n)}: expected lower case letters, digits and _.`);let e=`\
"${n}"`,t=[`CREATE TABLE IF NOT EXISTS ${e} (
  key text PRIMARY KEY,
  version integer NOT NULL CONSTRAINT "this lease is not the last one of its lock" CHECK (version > 0),
  revision integer NOT NULL,
  fence integer NOT NULL,
  expires integer NOT NULL,
  lives integer NOT NULL,
  state text NOT NULL
)`,`CREATE INDEX IF NOT EXISTS "${n}_lives" ON ${e} (lives)`],r="version, revision, fence, expires, lives, state",o="RET\
URNING 'written' AS outcome",s=`INSERT INTO ${e} (${r}, key) VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING ${o}`,i=`\
UPDATE ${e} SET (${r}) = (?, ?, ?, ?, ?, ?) WHERE key = ? AND version = ? AND CAST(? AS integer) IN (revision, -1) ${o}`;
return{schema:`${t.join(`;
`)};
`,create:t,read:`SELECT ${Er} * 1000 AS time, version, revision, fence, state FROM (SELECT 1) LEFT JOIN ${e} ON key = ?`,
write:(a,{from:c,revision:l,columns:d})=>c?[i,[...d,a,`${c}`,`${l}`]]:[s,[...d,a]],list:`SELECT key FROM ${e} WHERE inst\
r(key, ?) = 1 AND expires >= ${Er}`,sweep:`DELETE FROM ${e} WHERE key IN (SELECT key FROM ${e} WHERE lives < ${Er} LIMIT\
 100)`,guard:({keys:a,fence:c})=>`INSERT INTO ${e} (key, ${r}) SELECT '', 0, 0, 0, 0, 0, '' WHERE ${a.length} >
(SELECT count(*) FROM ${e} WHERE key IN (${a.map(l=>`CAST(x'${Le(l)}' AS text)`).join(", ")}) AND fence = ${c})`}}var dn="",Ns=36e5,Ca=100,Is={besideLine:1,withLine:4},Pa=(n="")=>n.replace(/^[.?]|^t\d+:$/,""),un=class{#e;#t;#n;#r;#o;#s;#a;#i=[];#c;#d=new Map;constructor(e,t){
this.#e=e,this.#t=t,this.#r=Number(t.time),this.#n=Math.floor(this.#r/1e3),this.#o=Number(t.fence??0),this.#s=new Map(Object.
entries(JSON.parse(t.state??"{}"))),this.#a=new Map(this.#s);let r=this.#s.get(Me);r&&(r[1]=Math.max(r[1],this.#n))}run(e,{
mayGrant:t}){let[r,o,s]=[new Map(this.#s),[...this.#i],this.#c],[i,a]=this.#l(),c=e(this),[l,d]=this.#l();if(d<=a&&(!l||
l===i))return{reply:c};if(!t){[this.#s,this.#i,this.#c]=[r,o,s];return}return this.#c="grant",this.#o=d>a?d:0,{reply:c}}runWithoutGrant(e){
this.#u(dn)?this.#d.set(D,["",0]):this.#d.set(dn,[".",this.#n+Ca]);let t=this.run(e,{mayGrant:!1});return this.#d.clear(),
t}change(e){if(!this.#c)return;let t=Number(this.#t.version??0),r=[...this.#s].filter(([u])=>this.#u(u)),o=Math.ceil(Math.
max(this.#n,...r.map(([,[,u]])=>u))/Ns)*Ns,s=Math.max(t+1,this.#r),i=Number(this.#t.revision??0),a=[...this.#a.keys(),...this.#s.
keys()].filter(u=>this.#a.get(u)!==this.#s.get(u)),c=t&&a.every(u=>u===D),l=!c&&e>=(a.includes(D)?Is.withLine:Is.besideLine),
d=[...c?[t,i+1]:[s,0],this.#o,this.#u(dn)?.[1]??0,o,JSON.stringify(Object.fromEntries(r))];return{from:t,revision:l?-1:i,
columns:d.map(String),kind:this.#c,messages:this.#i}}#l(){return[Pa(this.#u(dn)?.[0]),Number.parseInt(this.#u(Me)?.[0]??
"",10)||0]}#u(e){let t=this.#d.get(e)??this.#s.get(e);return t&&this.#n<=t[1]?t:void 0}#f(e){return e?.slice(0,-this.#e.
length)??"none"}time(){return this.#r++}get(e){return this.#u(this.#f(e))?.[0]}set(e,t,r){let o=this.#f(e);this.#s.set(o,
[t,this.#n+r]),o!==D&&this.#c!=="grant"&&(this.#c="durable"),this.#c??="lazy"}delete(e){this.#s.delete(this.#f(e))&&(this.#c??=
"lazy")}pttl(e){let t=this.#u(this.#f(e));return t?t[1]-this.#n:-2}prolong(e,t){let r=this.get(e);r!==void 0&&t>this.pttl(
e)&&this.set(e,r,t)}keys(){return[...this.#s.keys()].filter(e=>this.#u(e)).map(e=>e+this.#e)}publish(e,t){this.#i.push([
e,t]),this.#c??="lazy"}};var st=30,Na=1500,Ia=16;function it(n){return new Promise(e=>setTimeout(e,Math.random()*Math.min(100,2**n)))}var fn=class{#e;#t;constructor(e,t){
this.#e=e,this.#t=t}async read(e){return(await this.#n(this.#t.read,[Ae(e)]))?.[0]}async write(e,t){let r=await this.#n(
...this.#t.write(Ae(e),t));return!t.from&&Math.random()*Ia<1&&await this.#e(this.#t.sweep,[]).catch(()=>{}),r?.[0]?.outcome}async endFrozen(e){
let t=this.#t.endFrozen;return!!t&&(await this.#e(t,[Ae(e)]).catch(()=>[])).length>0}async list(e){return(await this.#n(
this.#t.list,[Ae(e)])??[]).map(({key:r})=>hs(r))}async create(){try{for(let e of this.#t.create)await this.#r(e,[])}catch(e){
if(!ys(e))throw Es(e,this.#t.schema)}}async#n(e,t){try{return await this.#r(e,t)}catch(r){if(gs(r))return;throw gr(r)}}async#r(e,t){
let r=Date.now();for(let o=0;;o++)try{return await this.#e(e,t)}catch(s){if(!sn(s)||o===st||Date.now()-r>Na)throw s;await it(
o)}}};var $a=1e3,mn=class{#e;#t;constructor(e,t){this.#e=e,this.#t=t?new Map:void 0}async run(e,t){let r=this.#t?.get(e),o=r&&
!r.hasBegun?r:this.#n(e,r),s=o.steps.push(t)-1,i=await o.replies.then(c=>c[s],async c=>{if(o.steps.length===1||!bs(c))throw c;
return(await this.#r(e,[t]))[0]});if(i)return i.reply;throw Object.assign(new Error("the holder is in a guarded transact\
ion"),{hint:"Wait until that has ended, or end its connection"})}#n(e,t){let o={steps:[],replies:(async()=>{await(t&&_a(
t.replies)),o.hasBegun=!0;try{return await this.#r(e,o.steps)}finally{this.#t?.get(e)===o&&this.#t.delete(e)}})(),hasBegun:!1};
return this.#t?.set(e,o),o}async#r(e,t){for(let o=0,s=0;o<st;o++){let i=await this.#e.read(e),a=new un(e,i??{time:0}),c=s<
2,l=t.map(m=>a.run(m,{mayGrant:c})??a.runWithoutGrant(m)),d=a.change(o);if(!d)return l;let u=await(i?this.#e.write(e,d):
this.#e.create());if(u==="written")return l;s=u==="guarded"?s+1:0,s===2&&await this.#e.endFrozen(e)&&(s=0),o&&await it(o)}
throw Object.assign(new Error("other callers changed the row of this lock each time"),{hint:"Use several names, or fewer\
 callers. Row level security on the table of the locks has this effect, too"})}};function _a(n){return new Promise(e=>{let t=setTimeout(
e,$a),r=()=>e(clearTimeout(t));n.then(r,r)})}var Ma="This transaction has ended. Await its statements in the callback. Remove a COMMIT or ROLLBACK from them, or run \
them under the lock without transaction().",hn=()=>Object.assign(new Error(Ma),{code:"HF002"});function Tr(n,e){let t="o\
pen",r=(s,...i)=>{let{text:a,sql:c}=Object(s),l=/^(commit|rollback)$/i.test(a??c??s);if(!l&&t!=="open")return Promise.reject(
hn());let d=n[e](s,...i);return l?(t="ending",d?.then(u=>(t="ended",u))):d};function o(s,i){if(i==="release")return()=>{};
let a=i===e?r:Reflect.get(n,i);return typeof a=="function"?a.bind(n):a}return{lent:new Proxy(n,{get:o}),hasEnded:()=>t===
"ended"}}async function xr(n,e){let t=await new Promise((s,i)=>n.connect((a,c)=>(ot(c),a?i(a):s(c)))),{lent:r,hasEnded:o}=Tr(
t,"query");try{return await e(r)}finally{t.release(!o())}}var Sr=n=>({sql:n,parameters:[],queryId:{queryId:"holdfast"},query:{kind:"RawNode",sqlFragments:[n],parameters:[]}});async function _s(n){
let e=n.getExecutor(),t=e.provideConnection.bind(e);e.provideConnection=r=>t(o=>r(Tr(o,"executeQuery").lent)),await t(Da)}
var $s=new WeakSet;async function Da(n){if($s.has(n))return;$s.add(n);let e="SELECT 1",t=Object.assign(Object(e),{text:e,
state:"error",submit(r){return ot(r),new Error("a probe is not sent")},handleError(r,o){Ua(o),t.callback(null,{rows:[]})},
callback(){}});await n.executeQuery(Sr(t)).catch(()=>{})}function Ua(n){let e=n.emit.bind(n);n.emit=(t,...r)=>{try{return e(
t,...r)}catch(o){if(!["error","errorMessage","end"].includes(t))throw o;return!0}}}var vr=Symbol("holdfast"),ja=/^(commit|rollback|prepare transaction ')$/,qa="transaction() cannot guard this version of \
postgres.js. Update to version 4, or use pg.";async function Rr(n){if(!Object(n).savepoint||Object(n).begin)return;let e=await Fa(
n),t=Ha(e),{reserved:r}=e,o,s=()=>o??(e.reserved===r?void 0:hn());function i(c){let{reject:l,strings:d}=c,u=s();if(u)return u;
ja.test(`${d[0]}`)&&(o=hn()),c.reject=m=>{Object(m).syscall&&(o=m),l(m)}}function a(c){let{file:l,savepoint:d}=c;return t.
set(c.unsafe("").handler,i),c.file=(...u)=>{let m=l(...u);return t.set(m.handler,i),m},c.savepoint=async(...u)=>{let m=s();
if(m)throw m;if(Array.isArray(u[0]))return c.savepoint(f=>f(...u));let h=u.pop();return d(...u,f=>h(a(f)))},c}a(n)}function Fa(n){
return new Promise((e,t)=>{function r(o){return e(o),!0}n.unsafe("",[],{onexecute:r}).then(()=>t(new k(qa)),t)})}function Ha(n){
if(n[vr])return n[vr];let e=new WeakMap,{execute:t}=n;return n[vr]=e,n.execute=r=>{let o=e.get(r.handler)?.(r);return o?
(r.reject(o),!0):t(r)},e}var Ms="PostgreSQL rolled the transaction back, as a statement in it failed. Do not catch its error.",Ga="A COMMIT or RO\
LLBACK in the callback's SQL ended the guarded transaction, and what followed it ran unguarded. Remove it, or run that S\
QL under the lock without transaction().";function Wa(n){let e=n,t=ln(n);if(e?.isTransaction||t("rollback")||t("$transac\
tion")&&!t("$connect"))throw new k("transaction() opens a transaction itself. In one that is open run store.guard(lease)\
 first.");if(t("$transaction"))return r=>e.$transaction(o=>r(o,s=>o.$executeRawUnsafe(s)));if(t("begin","unsafe"))return r=>e.
begin(o=>Qa(o,r));if(t("transaction","selectFrom"))return r=>e.connection().execute(async o=>(await _s(o),o.transaction().
execute(s=>r(s,i=>s.executeQuery(Sr(i))))));if(t("transaction","raw"))return r=>e.transaction(o=>r(o,s=>o.raw(s),()=>o.isCompleted()));
if(t("transaction","execute","select")&&!t("batch"))return r=>Ba(e,r);if(t("connect","Client"))return r=>xr(e,o=>Ka(o,r));
throw new k("transaction() takes a pool of pg, postgres.js, Drizzle, Kysely, Knex or Prisma. In any other transaction or\
 batch run store.guard(lease) first.")}async function Qa(n,e){await Rr(n);let{rollback:t}=n,r=!1;return t&&(n.rollback=()=>(r=
!0,t())),e(n,o=>n.unsafe(o),()=>r)}function Ba(n,e){let{session:t}=n,r=ln(t?.client);if(r("escapeLiteral"))throw new k("\
transaction() needs a connection to itself. Give Drizzle a Pool of pg, not a Client.");async function o(s){return await Rr(
s.session?.client),e(s,i=>s.execute(i))}return!t||!r("connect","Client")?n.transaction(o):xr(t.client,s=>Object.create(t,
{client:{value:s}}).transaction(o))}async function Ka(n,e){try{await n.query("BEGIN");let t=await e(n,r=>n.query(r));if((await n.
query("COMMIT")).command==="COMMIT")return t;throw new Error(Ms)}catch(t){throw await n.query("ROLLBACK").catch(()=>{}),
t}}async function Va(n){try{await n(Ls)}catch(e){let t=ne(e);if(t==="25P02")throw new Error(Ms,{cause:e});if(t==="42704"||
t==="22P02")throw new Error(Ga);if(t!=="HF002")throw e}}async function Ds(n,{speaks:e,guard:t,name:r,names:o,ttl:s},i,a={}){
if(e==="sqlite")throw new k("transaction() is for PostgreSQL. In SQLite run store.guard(lease) first in your transaction\
 or batch.");typeof i!="function"&&E("callback",i,"a function");let{isolation:c}=ye(a,"options",["isolation"]);c!==void 0&&
!/^(read committed|repeatable read|serializable)$/.test(c)&&E("isolation",c,'"read committed", "repeatable read" or "ser\
ializable"');let l=Wa(n);for(let d=0;;d++){let u=Date.now(),m=!1;try{return await l(async(h,f,p)=>{c&&await f(`SET TRANS\
ACTION ISOLATION LEVEL ${c}`),await f(t),m=!0;let g=await i(h);return Array.isArray(g)&&await Promise.all(g.filter(y=>y instanceof
Promise)),p?.()||await Va(f),g})}catch(h){if(ps(h)&&Date.now()-u>=s)throw new Error(`The transaction lost its connection\
, probably as it was idle for the lease's ttl, ${s} ms. Call slow services before it, or raise ttl.`,{cause:h});let f=m?
"":ne(h),p=`This lease is not the last one of ${on(o)}, so its transaction did not run. Take the lock again.`;if(f==="HF\
001")throw new oe(p,{lockName:r,reason:"taken",cause:h});if(f!=="40001"||d===st)throw h;await it(d)}}}function Th(n,{table:e,wakeups:t=!0}={}){let r=Rs(n),o=(r.speaks==="sqlite"?Ps:Cs)(e),s=new fn(r.query,o),i=new mn(s,!!r.
sharesProcess);return{server:"The database",advice:"Check that the database is up, its address, and that the locks have \
connections of their own",sharesProcess:!!r.sharesProcess,...t&&r.wakeups&&{wakeups:r.wakeups},set:(a,c,{px:l})=>i.run(a,
d=>Zt(d,[a,""],[c,`${l}`])),async eval(a,c,l){if(a===ae)return["0",...await s.list(cr(l[1]))].map(u=>`=${u}`);let d=ss(a);
if(!d)throw X("a database runs holdfast's own scripts only","Use one version of holdfast");return i.run(c[0],u=>d(u,c,l))},
async transaction(a,c,l,d){let u=pr(c),m={...u,guard:o.guard(u),speaks:r.speaks};return Ds(a,m,l,d)},guard:a=>o.guard(pr(
a)),schema:o.schema}}export{Ce as LockBackendError,Pe as LockClosedError,z as LockError,oe as LockLostError,k as LockOptionsError,re as LockTimeoutError,
pm as LocksObject,ue as SingleFlightError,Ti as createLocks,Th as database,hf as deleteResult,gm as durableObject,_d as ioredis,
yn as isLockError,xu as quorum,mf as singleFlight,Hi as upstash};

var Rn=Object.defineProperty;var ue=(e,t,n)=>()=>{if(n)throw n[0];try{return e&&(t=e(e=0)),t}catch(r){throw n=[r],r}};var Ln=(e,t)=>{for(var n in t)Rn(e,n,{get:t[n],enumerable:!0})};function ze(e,t){let{[Et]:n,code:r}=Object(e);return n===!0&&(!t||r===t)}var Et,de,Ee,Te,Je,U,We,Z=ue(()=>{Et=Symbol.for(
"holdfast"),de=class extends Error{constructor(e,t={}){super(e,t),Object.assign(this,t),Object.defineProperty(this,Et,{value:!0})}},
Ee=class extends de{name="LockTimeoutError";code="TIMEOUT"},Te=class extends de{name="LockLostError";code="LOST"},Je=class extends de{name="\
LockBackendError";code="BACKEND"},U=class extends de{name="LockOptionsError";code="OPTIONS"},We=class extends de{name="L\
ockClosedError";code="CLOSED"}});var In,Pe,Qe=ue(()=>{In=2147483647,Pe={now:()=>Date.now(),monotonic:()=>performance.now(),timer(e,t){let n=setTimeout(t,
Math.min(Math.max(e,0),In));return{cancel:()=>clearTimeout(n),unref:()=>n.unref?.()}},random:()=>Math.random(),randomBytes:e=>crypto.
getRandomValues(new Uint8Array(e))}});var B,me,$e,J,Ce,Ze,Tt,he=ue(()=>{B=`
local call,a,b,c,d,e,f=redis.call,KEYS[1],KEYS[2],unpack(ARGV)
local g,h,i=c:sub(1,23)
local function j(k,l,m,n)
local o,p=(n or''):match('^[.?]?(t[%w_-]+):? (.*)$')
return{k,l or-1,m or'','='..(o and#o==23 and p or'')}
end
local function q()
h,i=(call('GET',b)or''):match('^(%d*)(.*)$')
local r=i:find(g,1,true)
return r and i:sub(r-1,r-1)
end
local function s()
local t=call('TIME')
local u=t[1]*1000000+t[2]
local m=math.max((tonumber(h)or 0)+1,u)
assert(m<9007199254740992,'the last fence of this name is too large')
h=('%.0f'):format(m)
call('SET',b,h..'+'..g..i:gsub('%+','.',1):sub(1,168),'PX',math.ceil((m-u)/1000)+e)
return h
end
`,me=`${B}
local v=redis.pcall('SET',a,c,'NX','GET','PX',d)
if type(v)=='table'then
v=call('GET',a)
if not v then call('SET',a,c,'PX',d)end
end
if v and v~=c then
if KEYS[3] and v:find('^t[%w_-]+:')then call('SET',KEYS[#KEYS],'1','NX','PX','30000')end
return j('busy',f=='1'and call('PTTL',a),'',v)
end
local l=v and call('PTTL',a)or tonumber(d)
if e==''then return j('granted',l)end
local w,x=pcall(q)
if not x then return j('granted',l,s())end
if v and x=='+'then return j('granted',l,h)end
if not v then call('DEL',a)end
return w and j('spent')or type(x)=='table'and x or{err=x}`,$e=`${B}
local v=call('GET',a)
if v=='?'..c then
call('SET',a,c,'KEEPTTL')
v=c
end
if v==c then
local y=tonumber(d)
if y and type(redis.pcall('PEXPIRE',a,d,'GT'))=='table'then
local l=call('PTTL',a)
if l>=0 and l<y then call('PEXPIRE',a,d)end
end
return j('held',y or call('PTTL',a))
end
return j(q()=='!'and'forced'or v and v~='.'..c and'busy'or'gone',-1,'',v)`,J=`${B}
local v,z=call('GET',a),'.'..c
if v==c or v=='?'..c then
if d=='0'then call('DEL',a)else call('SET',a,z,'PX',d)end
v=z
end
if v==z then return j('freed')end
local x=q()
if x=='!'then return j('forced')end
if x or e==''then return j('gone')end
local A=i:sub(1,1)=='+'and 24 or 0
local B=(h==''and 0 or h)..i:sub(1,A)..'.'..g..i:sub(A+1,A+144)
call('SET',b,B,'PX',math.max(call('PTTL',b),e))
return j(#i<192 and'unrecorded'or'gone')`,Ce=`${B}
local v=call('GET',a)
q()
if v==c then return j('granted',call('PTTL',a),h)end
if v~=f then return j(v and'busy'or'gone',-1,'',v)end
local x,C=v:match('^([.?]?)(t[%w_-]+)')
if C and#C==23 then
local r=i:find(C,1,true)
if r then i=i:sub(1,r-2)..i:sub(r+23)end
i=(x=='.'and'.'or'!')..C..i
end
s()
call('SET',a,c,'PX',d)
return j('granted',tonumber(d),h)`,Ze=`${B}
local v=call('GET',a)
if not v then return j('free')end
local l=call('PTTL',a)
if c=='1'then return{'held',l,'','='..v}end
if v:sub(1,1)=='.'then return j('kept',l)end
g=v:gsub('^%?',''):sub(1,23)
return j('held',l,#g==23 and q()=='+'and h,v)`,Tt=`
local D=redis.call('SCAN',ARGV[1],'MATCH',ARGV[2],'COUNT','100','TYPE','string')
local E={'='..D[1]}
for F,G in ipairs(D[2])do E[F+1]='='..G end
return E`});function re(){return new We("These locks were closed.")}function kt(e){return{now:()=>e.now(),monotonic:()=>e.monotonic(),
timer(t,n){let r=e.timer(t,n);return r.unref(),r},random:()=>e.random(),randomBytes:t=>e.randomBytes(t)}}function He({clock:e,
name:t,v:n,owner:r},a=r){let i=e.monotonic();return(o,s)=>n?.({type:o,name:t,ms:e.monotonic()-i,attempts:1,owner:a,...s})}
function _({clock:e},t,n){if(t.size%64===63)for(let a of t)a.k<e.monotonic()&&t.delete(a);t.add(n);let r=()=>t.delete(n);
n.n.then(r,r)}function St(e,t,n){let r=Math.min(n.max,n.min*n.factor**(e-1));return et(Math.min(n.max,r*(1+n.jitter*(2*t-
1))))}function et(e){return Math.max(Nn,Number(e)||0)}function Ot(e){return e.replace(/t[\w-]{22}(?![\w-])/g,"<token>").
replace(/(:\/\/)[^\s"']*@|(Bearer )[^\s"']+/gi,"$1$2<secret>@")}function qe(e,t=3){try{let{message:n,code:r,cause:a,errors:i}=Object(
e),o=a??i?.[0],s=`${n||r||e}`.replace(/, command was:[\s\S]*/,"");return Ot(s)+(o&&t?`: ${qe(o,t-1)}`:"")}catch{return"a\
n error that cannot be shown"}}function D(e){let{outage:t}=Object(e);if(t)return t;let n=qe(e).replace(Pn,""),r=Object(e).
definitive===!0,a=[/$/,"Check that Redis is up, and its address",!r,!r],[,i,o=!1,s]=jn.find(([d])=>d.test(n))??a;return{
text:n,J:i,K:!s,G:o}}function Me(e,t,{text:n,J:r,errors:a}){let i=new Error(n);return new Je(`Redis did not ${t} ${JSON.
stringify(e)}: ${n}. ${r}.`,{lockName:e,cause:i,errors:a??[i]})}function we(e){e.T=!0,e.U?.()}function ee(e,t){e.y??={reason:t},
e.ma?.(t)}async function Y(e,t,n,r={}){if(r.y)throw r.y.reason;let a;try{return await new Promise((i,o)=>{let s=()=>o(new Error(
`no answer within ${Math.round(t)} ms`));if(r.ma=o,a=e.timer(t,n?s:i),n)return void n(t).then(i,o);r.U=i,r.T&&r.U()})}finally{
a?.cancel(),r.U=void 0}}async function te({clock:e,name:t,commandTimeout:n,k:r=e.monotonic()+n,f:a},i,o){let s=n;for(let d=1;;d++)
try{return await o((f,u=s)=>Y(e,Math.min(s,u),f,a))}catch(f){let u=D(f),h=r-e.monotonic();if(!u.G||h<Cn)throw Me(t,i,u);
let l=Math.min(St(d,e.random(),$n),h/2);s=Math.min(n,h-l),await Y(e,l,void 0,a).catch(()=>{})}}function j(e,t,n){let r=typeof t==
"string"?JSON.stringify(t):Object(t)===t?"an object":String(t);throw new U(`${e} is ${r}: expected ${n}.`)}function Se(e,t){
return typeof e=="string"&&!/\p{Cs}/u.test(e)&&new TextEncoder().encode(e).length<=t}function tt(e,t,n,r,a,i){if(typeof n==
"number"&&n>=r&&n<=a)return n;j(e,t,`${i} from ${r} to ${a}`)}function F(e,t,n,r){let[,a,i=""]=typeof t=="string"&&/^(\d+(?:\.\d+)?) ?(ms|s|m|h)$/.
exec(t)||[],o=a?Math.round(Number(a)*Hn[i]*1e3)/1e3:t;return tt(e,t,At(o),n,r,'whole milliseconds, or "250ms", "30s", "5\
m", "1h",')}function nt(e){let t=typeof e=="number"||typeof e=="string"?Number(e):0;return t>0&&t<1e3&&j("ttl",e,`"${e}s\
" or "${e}ms": below 1000 a bare number is ambiguous`),F("ttl",e,20,ke)}function oe(e={},t=[],n=Mt,r="options"){Object(e)!==
e&&j(r,e,"an object");let a=[...Object.keys(n),...t],i={};for(let[o,s]of Object.entries(e))s!==void 0&&(a.includes(o)||j(
`A name in ${r}`,o,`one of ${a.join(", ")}`),i[o]=s);return i}function qn(e,t){if(typeof e=="function")return e;let n=oe(
e,[],xe,"retry"),{min:r=xe.min}=n,a={...xe,max:Math.max(xe.max,r),...n};for(let[i,o]of Object.entries(a)){let s=i==="fac\
tor"?1:i==="max"?r:0;tt(`retry.${i}`,o,o,s,i==="jitter"?1:ke,"a number")}return i=>St(i,t(),a)}function rt(e){let t={...Mt,
clock:Pe,prefix:"lock:",ifAvailable:!1,...e},{clock:n,prefix:r,owner:a,signal:i,waitUntil:o,onEvent:s,maxAttempts:d}=t,f=(g,w,y)=>F(
g,t[g],w,y);function u(g,w,y){w||j(g,t[g],y)}if(t.mode!=="exclusive"||t.steal)throw new U('mode: "shared" and steal do n\
ot exist yet.');for(let g of["renew","fair","fence","ifAvailable"])u(g,typeof t[g]=="boolean","a boolean");u("prefix",typeof r==
"string","a string"),u("owner",a===void 0||Se(a,256),"well-formed text of up to 256 bytes"),u("onEvent",typeof(s??u)=="f\
unction","a function"),u("signal",!i||i.addEventListener,"an AbortSignal");let h=o?.waitUntil??o??u;u("waitUntil",typeof h==
"function","a function, or an object that has it");let l=f("minHold",0,ke),c=Math.max(nt(t.ttl),l);t.maxHold??=Math.max(
9e5,c);let m=f("maxHold",c,1/0);return{...t,ttl:c,minHold:l,maxHold:m,o:c+(m===1/0?ke:m)+36e5,wait:f("wait",0,1/0),maxAttempts:tt(
"maxAttempts",d,At(d),1,1/0,"a whole number"),t:qn(t.retry,()=>n.random()),commandTimeout:Math.min(f("commandTimeout",1,
ke),c)}}function ot(e,t,n,r,a=i=>i()){let{c:i,L:o,commandTimeout:s}=e,d={},u=a(()=>te({...e,k:r,f:d},n,l=>i.release(e,t,
e.rest?.()??0,l))),h=()=>ee(d,{definitive:!0,message:"given up"});return _(e,o,{k:r+s,n:u,end:h}),u}async function G(e,t){
let{A:n,ttl:r,waitUntil:a,c:i}=e,o=He(e),s=n.monotonic()+r,d=Promise.all((i.l??[i]).map(f=>ot({...e,clock:n,c:f},t,"clea\
n up after",s).catch(u=>o("failed",{during:"clean-up",error:u}))));at(a,d),await d}async function at(e,t){try{await(typeof e==
"function"?e(t):e?.waitUntil(t))}catch{}}function ct(e,t){if(!t||!Se(t,1024)||!Se(e,1024))return;let n=e+t;return Lt.some(
r=>n.startsWith(r))?void 0:{name:t,z:n,fa:Rt+n}}function It(e,t){return ct(e,t)??j("The name",t,`well-formed text of 1 t\
o 1024 bytes, which after the prefix does not start with ${Lt.join(" ")}`)}function z(e){return{g:e.monotonic(),C:e.now()}}
function V(e,{g:t,C:n}){return Math.max(e.monotonic()-t,e.now()-n)}function ae(e){return e-e/100-2}function ft(e){return Math.
min(e/10,25)}function Un(e,t){let[,n=" ",r,a]=/^\["(\w+)","?(-1|\d{1,16})"?,"?([1-9]\d*|)"?,"=/.exec(JSON.stringify(e))??
[],i=Number(a)||void 0,{length:o,3:s}=Object(e);if(!t.split(" ").includes(n)||o!==4||!Number.isSafeInteger(i??1))throw W(
e);return{a:n,b:Number(r),fence:i,d:s.slice(1)}}function W(e){return new Error(`not an answer: ${Ot(`${JSON.stringify(e)}`).
slice(0,80)}`)}async function Ue(e,t,n,r){let a=z(e);return{...Un(await t(r),n),...a}}function pe(e,t){return(n,r,a,{z:i,
fa:o,X:s=[]},...d)=>Ue(t,n,a,async()=>e.eval(r,[i,o,...s],d.map(String)))}function De(e,t){let n=pe(e,t);return{p:e,async acquire(r,a,i,o,s){
let{z:d,ttl:f,fence:u,o:h}=r;if(i){let g=await Ue(t,s,"granted busy",async()=>{let w=await e.set(d,a,{nx:!0,px:f});return w===
null?["busy",-1,"","="]:w==="OK"?["granted",f,"","="]:w});if(g.a==="granted")return g}let l=[a,f,u?h:"",o?1:""],c=r.wait>
0?{...r,X:[ge+d]}:r,m=await n(s,me,"granted busy spent",c,...l);if(m.a==="granted"&&u!==!!m.fence)throw W(m);return m},extend:(r,a,i,o)=>n(
o,$e,"held gone forced busy",r,a,i??""),async release(r,a,i,o){let{z:s,fence:d,o:f}=r;return e.deleteIf&&!i&&await o(async()=>e.
deleteIf?.(s,a)).catch(()=>0)===1?{a:"freed"}:n(o,J,"freed gone forced unrecorded",r,a,i,d?f:"")},query:(r,a)=>n(a,Ze,"h\
eld kept free",r,""),async ha(r,a,i){let o=await n(i,Ze,"held free",r,1);return o.a==="free"?o:n(i,Ce,"granted busy gone",
r,a,r.ttl,r.o,o.d)},async*Y({prefix:r},a){let i=`${r.replace(/[\\*?[\]^-]/g,"\\$&")}*`;for(let o of e.nodes?.()??[e]){let s="\
0";do{let d=await a(async()=>{let h=await o.eval(Tt,[],[s,i]);if(!Array.isArray(h)||!h.length||!h.every(Dn))throw W(h);return h}),
[f,...u]=d.map(h=>h.slice(1));s=f,yield*u}while(s!=="0")}}}}function Dn(e){return typeof e=="string"&&e[0]==="="}var Oe,
Nn,xt,jn,Pn,xe,$n,Cn,ke,Hn,Mt,At,Rt,it,ge,st,Lt,ie=ue(()=>{Z();Qe();he();Oe=Symbol();Nn=5;xt="Allow this user eval evals\
ha set get del pttl pexpire time scan @sortedset, on this key, fence.7t5:* alive.dcr7:* queue.b0v5:* and result.qdb:*",jn=
[[/^(NOAUTH|WRONGPASS|Unauthorized|HTTP 40[13])/,"Check the password or token"],[/^NOPERM/,xt],[/^ERR The user executing the script/,
xt,!1,!0],[/^WRONGTYPE/,"Something else is at this key: take another name or prefix"],[/^OOM/,"Free memory, or raise max\
memory"],[/Too many subrequests/,"Wait less, or raise the limit of this Worker"],[/^ERR max .*request/,"Raise the quota,\
 or poll less"],[/^(ERR )?unknown command/i,"Use Redis 6.2 or later"],[/^MISCONF/,"Check its disk",!0],[/^NOREPLICAS/,"C\
onnect replicas",!0],[/^READONLY/,"Connect to the master",!0],[/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,
"Try again later",!0]],Pn=/^(Command failed: |ERR Error running script.*?: @user_script:.*?: )+|\.+$/g;xe={min:50,max:1e3,
factor:2,jitter:1},$n={...xe,max:5e3},Cn=50;ke=864e5,Hn={ms:1,s:1e3,m:6e4,h:36e5},Mt={ttl:"30s",wait:"10s",maxAttempts:1/0,
retry:{},commandTimeout:"5s",renew:!1,maxHold:void 0,minHold:0,fair:!1,fence:!0,owner:void 0,signal:void 0,waitUntil:void 0,
mode:"exclusive",steal:!1};At=e=>Number.isSafeInteger(e)||e===1/0?e:void 0;Rt="fence.7t5:",it="result.qdb:",ge="alive.dc\
r7:",st="queue.b0v5:",Lt=[Rt,st,it,ge]});var Ct,Ht,qt,Ut,Dt,Gt=ue(()=>{he();Ct=`${B}
local H,I,J=KEYS[3],ARGV[5],ARGV[6]
local K=f..' '..c
local t=call('TIME')
local u=t[1]*1000+math.floor(t[2]/1000)
local function A()
while true do
local L=call('ZRANGE',H,0,0)[1] or''
local M,N=L:match('^(%S+) (.*)$')
if not N then return end
local O=(call('ZSCORE',H,M)or 0)-u
if O>0 and not i:find(N:sub(1,23),1,true)then return L,M,N,O end
call('ZREM',H,L)
end
end
local function P(L,M,N,O)
g=N:sub(1,23)
call('ZREM',H,L,g)
call('SET',a,'?'..N,'PX',('%.0f'):format(O))
return s()
end
local function Q(M,m)
if M~=g then redis.pcall('PUBLISH',M,g..' '..m)end
end
`,Ht=`${Ct}
local v,x=call('GET',a),q()
if v=='?'..c then
call('SET',a,c,'PX',d)
return j('granted',tonumber(d),x=='+'and h or s())
end
if v==c and(x=='+'or not x)then
return j('granted',call('PTTL',a),x and h or s())
end
if x then
call('ZREM',H,K,g)
return j('spent')
end
if not v then
local L,M,N,O=A()
if not L or L==K then
call('ZREM',H,K,g)
call('SET',a,c,'PX',d)
return j('granted',tonumber(d),s())
end
Q(M,P(L,M,N,O))
v='?'..N
i='+'..g
end
if I==''then return j('busy',call('PTTL',a),'',v)end
if not call('ZSCORE',H,K)then
if J=='1'then return j('spent')end
local R=call('ZREVRANGEBYSCORE',H,'1000000000000','0','WITHSCORES','LIMIT','0','1')
call('ZREMRANGEBYSCORE',H,'1000000000001',('%.0f'):format(u))
call('ZADD',H,(R[2] or 0)+1,K)
end
call('ZADD',H,'GT',('%.0f'):format(u+I),f)
call('PEXPIRE',H,'60000')
local S=call('ZRANK',H,K)
local T=h~='0'and h
local E=S==0 and j('next',call('PTTL',a),T,v)or j('waiting',S,T,v)
if v:sub(1,24)=='?'..i:sub(2,24)then E[4]='='..v end
return E`,qt=`${Ct}
local v=call('GET',a)
call('ZREM',H,K,g)
if d=='0'and(v==c or v=='?'..c)then
q()
local L,M,N,O=A()
if N then
local m=P(L,M,N,O)
if M==f then return{'freed',-1,m,'='..g}end
Q(M,m)
return j('freed')
end
end
${J}`,Ut=`
return{'waiting',redis.call('ZCOUNT',KEYS[3],'0','1000000000000'),'','='}`,Dt=`${B}
local v,y,H=call('GET',a),ARGV[5],ARGV[6]
g=f:sub(1,23)
local x=q()
if v==f then return j('granted',call('PTTL',a),x=='+'and h)end
if v==c and not x then
local I=call('PTTL',KEYS[3])
if I<0 or I>29500 then
call('SET',a,f,'PX',y)
e=H
return j('granted',tonumber(y),e~=''and s())
end
call('DEL',KEYS[3])
end
g=c:sub(1,23)
${J}`});var Ft={};Ln(Ft,{contend:()=>or});function Fn({clock:e,t}){let n=e.monotonic(),r,a=0,i={last:0,after(o){r??=o;let s=e.monotonic()-
n,d=r>o?s/(r-o):Math.max(Vn,s);return o?i.last=.7*o*d:i.last=Math.min(d/4,t(++a)),i.last}};return i}function Xn(e){let{w:t,
c:n}=e;if(!n.p?.wakeups)return;let r=Bt.get(t)??Jn(e);return n.p.sharesProcess&&Bt.set(t,r),r}function Yt(e){let[t]=e?.x??
[];t&&we(t.f)}function Jn(e){let{clock:t,A:n,w:r,u:a,c:i}=e,o=new Map,s=new Map,d,f=()=>{};function u(){d?.(),d=void 0,c.
M=!1}function h(){let m=new Promise(w=>{let y=n.timer(Kt,()=>g());f=()=>{y.cancel(),w()}}),g=()=>{f(),u()};_(e,a,{k:t.monotonic()+
Kt,n:m,end:g})}function l(){let m,g=()=>m?.();d=g;let w=y=>{let[,v="",E]=/^(t[\w-]{22}) ([1-9]\d*)$/.exec(y)??[];c.v(v,Number(
E))};i.p?.wakeups?.listen(c.D,w).then(y=>{if(m=y,d!==g)return y();c.M=!0;for(let v of s.values())t.monotonic()<v.far||(v.
V=-1/0,Yt(v))},()=>{})}let c={D:`holdfast:${btoa(String.fromCharCode(...t.randomBytes(15)))}`,M:!1,ga:m=>s.get(m),na(m){
o.set(m.id,m)},oa(m,g,w,y){let v=s.get(m)??{x:[],V:0,W:0,far:0,N:[]};s.set(m,v),v.V=w.g;let[E]=v.N;v.N=E&&E.fence<w.fence?
[w,E]:[w,...v.N.slice(1)],v.x.includes(g)||v.x.push(g),v.x[0]===g&&(v.W=w.g,v.far=w.g+y*(t.monotonic()-w.g)),f(),d||l()},
pa(m,g){o.delete(g.id);let w=s.get(m),y=w?.x.indexOf(g)??-1;y>=0&&w?.x.splice(y,1),w&&!y&&(w.W=t.monotonic(),Yt(w)),w?.x.
length||s.delete(m),!(!w||s.size)&&(i.p?.sharesProcess&&c.M&&!r.q?h():u())},v(m,g){let w=o.get(m);w&&(w.r=g,we(w.f))}};return c}
function zn(e){let{clock:t,z:n,renew:r,ttl:a,fence:i,f:o}=e,s=e.c,d=Xn(e),f,u,h,l=1/0,c=0,m=1/0,g=S=>d?.D??S.slice(0,23),
w=pe(s.p,t),y={...e,X:[st+n]};function v(S){return f?.token===S||(E(),f={token:S,id:S.slice(0,23),f:o},d?.na(f),u=Fn(e),
c=0,m=1/0),f}function E(){let S=f;return f=void 0,S&&d?.pa(n,S),S}function p(S){let O=d?.ga(n);return!S.Z||S.r?0:!O||!d?.
M?Math.min(c,m):O.x[0]!==S?1/0:Math.min(O.V+Re,O.W+Re,m)}function b({r:S=0}){let O=d?.ga(n)?.N.find(R=>R.fence<S);if(!r||
!O)return;let M=Math.min(O.b,a);if(!(ae(M)-V(t,O)<M/4))return l=M/12,{...O,b:M,a:"granted",d:"",fence:S}}function k(S){let[
,O="",M]=/^\?(t[\w-]{22}) ?(.*)$/s.exec(S.d)??[];return M===void 0?S:(d?.v(O,S.fence),{...S,d:M})}let A=S=>(E(),i?S:{...S,
fence:void 0});async function T(...[S,O,,,M]){o.T=!1;let R=v(O),I=b(R);if(I)return A(I);let P=p(R)-t.monotonic();if(P>0)
return{...h,a:"busy",b:-1,O:P};let K=d?Re:Math.min(Wn,Math.max(Re,2*u.last)),C=2*K+1e3,H=S.wait>0,{r:ne}=R,$=[O,S.ttl,S.
o,g(O),H?C:"",R.Z?1:""],N=k(await w(M,Ht,"granted busy next waiting spent",y,...$));if(N.a==="granted")return A(N);N.a===
"spent"&&E();let X=N.a==="next";if(!X&&N.a!=="waiting")return N;let le=t.monotonic();return R.Z=!0,R.r===ne&&(R.r=void 0),
d?.oa(n,R,{...N,fence:N.fence??0,b:C},X?0:N.b),h=N,c=le+Math.min(K,u.after(X?0:N.b)),m=X&&N.b>=0?le+N.b+1:1/0,{...N,a:"b\
usy",b:X?N.b:-1,O:p(R)-le}}let x={...s,acquire:T,async extend(S,O,M,R){let I=l;l=1/0;let P=await s.extend(S,O,M,K=>R(K,I));
return M||(l=I),P},async release(S,O,M,R){f?.token===O&&E();let I=await w(R,qt,"freed gone forced unrecorded",y,O,M,S.o,
g(O));return d?.v(I.d,I.fence),I},async query(S,O){let M=[s.query(S,O),w(O,Ut,"waiting",y)],[R,{b:I}]=await Promise.all(
M);return{...R,waiting:I}}},L={...e,c:x,t:S=>Math.min(e.t(S),Re),n(){let S=E();S?.Z&&G(L,S.token)}};return L}function Qn(e){
let t=_t.get(e)??new Map;return _t.set(e,t),t}function Zn(e,t,n){let r=e.get(t);if(r)return r;if(e.size%64===63)for(let[
i,o]of e)!o.e.length&&!Vt(o,n)&&e.delete(i);let a={e:[],B:-1/0};return e.set(t,a),a}function Be({e:[e]},t=1/0){e&&(e.i=t,
we(e.call.f))}function rr(e){let{clock:t,w:n,z:r,f:a}=e,i=e.c,o=Qn(n),s=t.monotonic(),d=s+e.wait-Math.min(nr,e.wait/4),f={
call:e,i:0},u=0,h=1/0,l=()=>Zn(o,r,t);function c(T){let x=T.e.indexOf(f);x>=0&&T.e.splice(x,1),x||Be(T),m(T)}function m(T){
!T.e.length&&!T.holder&&o.delete(r)}let g=T=>Vt(T,t),w=(T,x="")=>({a:T,b:-1,fence:void 0,d:x,...z(t)});function y(T){T.e.
includes(f)||T.e.push(f);let x=t.monotonic();T.e[0]!==f?f.i=1/0:f.i===1/0&&(f.i=x+e.t(++u));let L=g(T)||T.P&&T.P.g>=s;return{
...w(L?"busy":"unknown",T.holder?.token.replace(/^\S* ?/,"")??T.P?.d),O:Math.max(T.B,Math.min(f.i,d))-x}}function v(T,x){
let L=l();return L.holder={...x,token:T},c(L),x}let E=T=>o.get(r)?.holder?.token===T;async function p(...[T,x,L,S,O]){if(a.
T=!1,f.Q===x)return w("spent");f.token=x;let M=l(),{r:R}=f;if(f.r=void 0,R)return R;let I=!M.e.length||M.e[0]===f,P=t.monotonic();
I&&!f.i&&g(M)&&(f.i=1/0);let K=Math.max(M.B,Math.min(d,I?f.i:1/0));if(T.wait>0&&P<K)return y(M);T.wait>0&&I&&(M.e[0]=f);
let C=await i.acquire(g(M)?{...T,wait:0}:T,x,L,S,O);if(f.r)return p(T,x,L,S,O);if(f.Q===x)return w("spent");if(C.a==="gr\
anted")return v(x,C);if(C.a!=="busy"||!T.wait)return C;M.P=C;let H=t.monotonic();return S&&(h=1/0),C.b>=0&&(h=H+C.b+1),f.
i=Math.min(H+e.t(++u),Math.max(h,H+1)),M.e.includes(f)||M.e.push(f),{...C,O:f.i-H}}let b=pe(i.p,t);async function k(...[
T,x,L,S]){let O=l();f.token===x&&c(O);let M=O.holder?.token===x;M&&(O.holder=void 0);let[R]=O.e,I=R?.token;if(!I||L||!M||
n.q||R.Q===I){let N=await i.release(T,x,L,S);return N.a==="freed"&&!L&&Be(l(),0),m(l()),N}let{ttl:P,fence:K,o:C}=R.call,
H=[x,0,T.fence?T.o:"",I,P,K?C:""],ne={...T,X:[ge+r]},$;O.B=t.monotonic()+tr;try{if($=await b(S,Dt,"granted freed gone fo\
rced unrecorded",ne,...H),$.a==="granted"&&K!==!!$.fence)throw W($)}catch(N){throw E(I)||(R.Q=I,G({...R.call,c:i},I),we(
R.call.f)),N}finally{O.B=0}return $.a!=="granted"?($.a==="freed"&&(O.B=t.monotonic()+er,O.P={...$,g:O.B},Be(O,O.B)),$):(R.
token===I&&R.Q!==I&&O.e[0]===R?(O.e.shift(),O.holder={...$,token:I},R.r=$,we(R.call.f),Be(O)):E(I)||G({...R.call,c:i},I),
{a:"freed"})}let A={...e,qa:!0,c:{...i,acquire:p,release:k,async extend(...T){let x=await i.extend(...T),L=o.get(r)?.holder;
return x.a==="held"&&L?.token===T[1]&&Object.assign(L,x),x}},n(){let{r:T,token:x}=f;f.token=void 0;let L=o.get(r);L&&c(L),
T&&x&&G(A,x)}};return A}function or(e){return e.fair?zn(e):rr(e)}var Vn,Kt,Bt,Re,Wn,_t,Vt,er,tr,nr,Xt=ue(()=>{Gt();ie();
Vn=50;Kt=250,Bt=new WeakMap;Re=1e3,Wn=5e3;_t=new WeakMap;Vt=({holder:e},t)=>!!e&&V(t,e)<e.b;er=1250,tr=100,nr=1e3});ie();Z();var Gn={expired:"its time ran out. Take a longer ttl, use renew, or do not block the event loop",unreachable:"i\
ts time ran out while Redis did not answer",deleted:"its key was gone. Look for eviction, a failover or a DEL",taken:"so\
mebody else took it","max-hold":"it was held for maxHold. Raise that, or extend()",closed:"close() was called"};function se(e,t,n,r){
let a=`The lock ${JSON.stringify(e)} was lost: ${r??Gn[t]}.`;return new Te(a,{lockName:e,reason:t,result:n})}var Nt=Symbol(),
jt;function Kn(e,t){jt??=Object.keys(e).reduce((r,a)=>Object.defineProperty(r,a,{get(){return this[Nt](a)}}),{});let n={
...t,[Nt]:r=>e[r]()};return Reflect.ownKeys(n).reduce((r,a)=>Object.defineProperty(r,a,{value:n[a],writable:!0,configurable:!0}),
Object.create(jt))}function Bn({A:e,commandTimeout:t},n,r,a,i){let o=0,s=i;async function d(){let u=e.monotonic();if(!(!n.
ia()||!n.b()||u>=a)){o++;try{let h={clock:e,commandTimeout:Math.min(t,n.ttl/3),k:0,f:n.f},l=await n._("renew",n.ttl,h);n.
R="expired",l&&r("renewed",{attempts:o}),s=n.ttl,f(s/3)}catch(h){n.R="unreachable",n.j||r("failed",{during:"renew",attempts:o,
error:h}),f(s/6+u-e.monotonic())}}}function f(u){n.b()&&(n.ra=e.timer(Math.max(1,u),()=>{d()}))}f(s/3)}function Yn(e,t,n,r,a){
let{clock:i,A:o,w:s,ea:d,c:f,name:u,commandTimeout:h}=e,l=i.monotonic(),c=()=>{},m=new Promise(b=>{c=b}),g,w=Promise.resolve(),
y=0,v;function E(){let b=p.$-i.monotonic(),k=p.b()-ft(p.ttl);p.j||(b<=0?p.H("max-hold"):k<=0?p.H(p.R):g=o.timer(Math.max(
1,Math.min(k,b)),E))}let p={ttl:e.ttl,aa:{g:-1/0,C:-1/0},E:!1,R:"expired",$:e.renew?l+e.maxHold:1/0,ia:()=>!0,f:{},signal(){
return p.b(),v??=new AbortController,p.j instanceof Te&&v.abort(p.j),v.signal},b(){let b=-V(i,p.aa);return b<=0&&p.E&&p.
H(p.R),p.j?0:Math.max(0,b)},F:()=>p.b()>0||!(p.j||p.E||s.q),S({g:b,C:k,b:A}){let{aa:T,E:x}=p,L=ae(A);T.g=Math.max(T.g,b+
L),T.C=Math.max(T.C,k+L),p.E=!0,!(x||!p.b())&&(_(e,d,{k:T.g,n:m,end:a}),E(),e.renew&&Bn(e,p,r,l+e.maxHold,Math.min(p.ttl,
A-V(i,{g:b,C:k}))))},H(b){if(p.j)return;let k=se(u,b);p.ba(k);try{v?.abort(k)}catch{}r("lost",{reason:b,error:k})},ba(b){
p.j??=b,g?.cancel(),p.ra?.cancel(),b!=="released"&&ee(p.f,b),c()},ja(b,k){let A=y?Y(b,y*h,()=>w).catch(()=>{}).then(k):k();
y++;let T=A.finally(()=>y--);return w=T.catch(()=>{}),T},_(b,k,A){let T={...e,...A,F:p.F};return p.ja(T.clock,async()=>{
if(!p.F())return!1;let x=await te(T,b,L=>f.extend(T,t,k,L,n));return p.F()?(x.a==="held"?p.S(x):p.H(p.E?x.a==="gone"?"de\
leted":"taken":"expired"),p.b()>0):!1})},ka(){let{j:b}=p;return b instanceof Te?b:se(u,b?"deleted":"closed",void 0,b&&`i\
t was ${b}`)}};return p}function Ae(e,t,n,r){let{clock:a,name:i,minHold:o,commandTimeout:s}=e,d=a.monotonic(),f=t.replace(
/^\S* ?/,"")||void 0,u=He(e,f),h="exclusive",l,c,m,g=()=>a.monotonic()+s,w=Yn(e,t,n,u,()=>(w.H("closed"),A(g()))),{aa:y,
b:v}=w,E=()=>Math.max(0,Math.ceil(o-(a.monotonic()-d))),p=()=>Math.floor(a.now()-V(a,y));async function b(x){let L=v()>0,
{j:S}=w,{reason:O}=Object(S);if(S==="handed over"||O==="deleted"||O==="taken")return!1;w.ba("released");let M=await ot({
...e,rest:E},t,"release",x,P=>w.ja(a,P));return m={forced:"taken",unrecorded:"deleted",gone:L&&V(a,y)<0?void 0:"expired"}[M.
a],m?S||u("lost",{reason:m,error:se(i,m)}):u("released"),!m}function k(x=w.E?y.g:g()){return l??=b(x).catch(L=>{throw u(
"failed",{during:"release",error:L}),L}),l}function A(x){return c??=k(x).catch(()=>{}),c}r&&w.S(r);let T=Kn({mode:()=>h,
name:()=>i,owner:()=>f,token:()=>t,fence(){if(n)return n;throw new U("There is no fence: take the lock without fence: fa\
lse.",{lockName:i})},expiresAt:p,held:()=>v()>0,signal:w.signal},{remaining:v,async extend(x){let L=x===void 0?w.ttl:nt(
x);if(e.c.ca?.({ttl:L}),!await w._("extend",L))throw w.ka();return w.ttl=Math.max(w.ttl,L),w.$=Math.max(w.$,y.g),p()},verify:()=>w.
_("verify"),release:()=>k(),async[Symbol.asyncDispose](){await A()},handOver(){if(!w.F())throw w.ka();return w.ba("hande\
d over"),{name:i,token:t,fence:n,ttl:w.ttl,minHold:E(),fair:e.fair}},toJSON:()=>({name:i,owner:f,mode:h,expiresAt:p()})});
if(e.renew&&globalThis.WeakRef){let x=new WeakRef(T);w.ia=()=>!!x.deref()}return{I:T,async da(){v();let{reason:x}=Object(
w.j);return await A(),x??m}}}function lt({clock:e,owner:t,qa:n}){let a=`t${btoa(String.fromCharCode(...e.randomBytes(17))).
slice(0,22).replaceAll("+","-").replaceAll("/","_")}${n?":":""}`;return t?`${a} ${t}`:a}function $t(e){return typeof e==
"string"&&/^t[\w-]{22}:?( |$)/.test(e)}var Pt=10;function Ge(e,t){let{clock:n,c:r,u:a,name:i,owner:o,ttl:s,fence:d,maxAttempts:f,
commandTimeout:u,signal:h,f:l}=e,c=t||!e.wait,m=n.monotonic(),g=m+(c?u:e.wait),w=He(e),y=0,v,E=!1,p,b,k,A=-1/0,T=0,x=(I,P)=>w(
I,{attempts:y,...P}),L=I=>{let P=K=>(y++,E=!0,I(K));return Y(n,Math.max(1,Math.min(u,g-n.monotonic())),P,l)};function S(){
v&&G(e,v),v=void 0,E=!1}async function O(){try{for(let H=1;;H++){p?.()&&(E&&S(),v=void 0),p=void 0,v??=lt(e);let ne=n.monotonic(),
$=E,N=y,X=!1,le;try{let je=H===1&&!d&&f>1,q=await r.acquire(e,v,je,!c&&A<=ne,L),ye=n.monotonic();if(E=$,T=ye-ne,X=q.a===
"spent",X&&!q.la&&(v=void 0),p=q.la,le=q.O,q.a==="granted"){let be=Math.min(q.b,s);if(ae(be)-V(n,q)>ft(s)){x("acquired");
let An=v;return v=void 0,{...q,b:be,token:An}}k=D("the grant was over when its answer came"),S()}q.a==="busy"&&(b||x("wa\
iting"),b=q,q.b>=0&&(A=ye+q.b+1))}catch(je){if(l.y)throw l.y.reason;let q=D(je),{K:ye,G:be}=q;if(E=$||!ye||y>N+1,je?.outage&&
(E=$,p=()=>!0),(!k||ye||n.monotonic()<g-Pt)&&(k=q),be||(b=void 0),!be||c)break}let Xe=n.monotonic();if(c||y>=f||Xe>=g)break;
if(X)continue;let yt=g-Xe-Pt-2*T;if(yt<=0)break;let bt=et(le??e.t(H))+(p?.()?2*n.random()*Math.min(T,u):0),Mn=A>ne?Math.
max(A-Xe,1):bt;await Y(n,Math.min(bt,yt,Mn),void 0,l)}}finally{(E||y&&l.y||b&&y&&d&&!c)&&S(),h?.removeEventListener("abo\
rt",M),e.n?.()}if(b&&t)return null;if(!b){let H=Me(i,"grant",k??D("no usable answer"));throw x("failed",{during:"acquire",
error:H}),H}let I=b.d||void 0,P=Math.round(n.monotonic()-m),K=I?` by ${JSON.stringify(I)}${I===o?", this caller's own la\
bel":""}`:"",C=`${JSON.stringify(i)} was held${K} for all of ${P} ms. Wait longer, or try again later.`;throw new Ee(C,{
lockName:i,waited:P,attempts:y,holder:I})}let M=()=>ee(l,h?.reason);h?.aborted&&M(),h?.addEventListener("abort",M);let R=O();
return _(e,a,{k:g,n:R,end:()=>ee(l,re())}),R}var ut=new Set;Z();var _n={defineCommand:"ioredis",sendCommand:"node-redis",customCommand:"command",send:"command"};function Ke(e){let t=r=>typeof Object(
e)[r]=="function",n=Object.entries(_n).find(([r])=>t(r));if(n)throw new U(`This is a raw client: wrap it in the adapter \
from "holdfast/${n[1]}".`);if(!t("set")||!t("eval"))throw new U('This is no transport: use an adapter, from "holdfast/up\
stash" for example.');return e}ie();Z();Qe();async function ar({clock:e,u:t,ea:n,L:r},a,i){async function o(s,d){d&&await Y(e,d,()=>Promise.allSettled(
[...s].map(({n:u})=>u))).catch(()=>{}),await Promise.all([...s].map(u=>u.end()))}await o(t,0),await o(t,i),await o(n,a),
await o(r,i)}var Jt,Wt=({fair:e,c:t})=>e||!!t.p?.sharesProcess;async function Ye(e){return Wt(e)?(Jt??=await ir(),Jt.contend(
e)):e}function ir(){let e=Promise.resolve().then(()=>(Xt(),Ft)),t=()=>ut.delete(e);return ut.add(e),e.then(t,t),e}async function zt(e){
let{name:t,c:n}=e,r=await te(e,"report on",l=>n.query(e,l)),{a,b:i,d:o,fence:s,waiting:d=-1}=r,f=a==="held",u=a==="free"?
0:i<0?1/0:i;return{name:t,held:f,kept:a==="kept",holders:f?[{owner:o||void 0,fence:s,remaining:u}]:[],remaining:u,...d>=
0&&{waiting:d}}}async function*sr(e){let{prefix:t,c:n}=e,r=new Set,a=i=>te({...e,name:t},"list",o=>o(i));for await(let i of n.
Y(e,a)){let o=ct(t,i.slice(t.length));if(!o||r.has(i))continue;r.add(i);let s=await zt({...e,...o});s.remaining&&(yield s)}}
async function cr(e){let t={...e,fence:!0},{c:n,clock:r,w:a,name:i,commandTimeout:o}=t,s=lt(t),d=r.monotonic();try{for(let f=1;;f++){
let{a:u}=await te(t,"free",l=>n.ha(t,s,l));if(u==="granted")break;if(u!=="busy")return!1;let h=Math.round(r.monotonic()-
d);if(a.q||h>=o){let l=`${JSON.stringify(i)} went from holder to holder for all of ${h} ms. Stop them first.`;throw new Ee(
l,{lockName:i,waited:h,attempts:f})}}return await te(t,"free",f=>n.release(t,s,0,f)),!0}catch(f){throw a.q||G(t,s),f}}function fr(e,t){
let n=oe(t,["prefix","clock","onEvent"]),{clock:r=Pe,onEvent:a}=n,i={c:lr(e)?e.open(r):De(Ke(e),r),clock:r,A:kt(r),v:a&&
(async o=>{try{await a(o)}catch{}}),u:new Set,ea:new Set,L:new Set};return Qt(i,n)}function lr(e){return!!Object(e).majority}
function Qt(e,t){let{commandTimeout:n}=rt(t);function r(s,d,f=!1,u){if(e.q)throw re();let h={renew:f,...t,...oe(d,u)};e.
c.ca?.(h);let l=rt(h);return e.c.ca?.({ttl:l.ttl}),{...l,...e,w:e,...It(l.prefix,s),f:{}}}async function a(s,d){let f=d?
{...s,wait:0}:s;if(Wt(f)&&(f=await Ye(f)),e.q)throw re();let u=await Ge(f,d);return u&&Ae(f,u.token,u.fence,u)}async function i(s,d,f){
typeof f!="function"&&j("callback",f,"a function");let u=r(s,d,!0,["ifAvailable"]),h=await a(u,u.ifAvailable);if(!h)return f(
null);try{let l=await f(h.I),c=await h.da();if(c)throw se(s,c,l);return l}finally{await h.da()}}let o={[Oe]:r,request:async(s,d,f)=>typeof d==
"function"?i(s,{},d):i(s,d,f),acquire:async(s,d)=>(await a(r(s,d),!1)).I,tryAcquire:async(s,d)=>(await a(r(s,d),!0))?.I??
null,query:async s=>zt(await Ye(r(s))),async*list(){yield*sr(r("*"))},restore(s,d){let{name:f,token:u,fence:h,ttl:l,minHold:c,
fair:m}=Object(s),g=r(f,{...d,ttl:typeof l=="number"?`${l}ms`:l??d?.ttl,minHold:c??d?.minHold,fair:m??d?.fair});$t(u)||j(
"token",void 0,"the token of a lease (not shown here)"),h!==void 0&&!(Number.isSafeInteger(h)&&h>0)&&j("fence",h,"a posi\
tive integer");let w=async(...y)=>(await Ye(g)).c.release(...y);return Ae({...g,c:{...g.c,release:w}},u,h).I},forceRelease:async s=>cr(
await Ye(r(s))),wrap(s,d){let{name:f,...u}=d;return r(typeof f=="function"?"*":f,u),async function(...h){return i(typeof f==
"function"?f(...h):f,u,()=>s.apply(this,h))}},withOptions:s=>Qt(e,{...t,...oe(s)}),async close(s){let d=F("grace",s?.grace??
0,0,1/0);return e.q??=ar(e,d,n),e.q},[Symbol.asyncDispose]:()=>o.close()};return o}Z();var Zt=5e3,ur=1e3;function nn(e){let t=new Map,n,r,a,i=0,o;async function s(){r=void 0;function c(g){if(n===m){o=g??o,u();
for(let w of t.values())w.confirmation.settled&&(w.confirmation=tn());t.size&&(r=setTimeout(s,Math.min(50*2**i++,2e3)*(1-
Math.random()/2)))}}let m={subscriber:void 0,open:!1,j:c};n=m;try{if(m.subscriber=e({message:f,j:c}),await dt(m.subscriber.
opened),m.open=n===m,m.open)for(let g of t.keys())d(m,g)}catch(g){c(g)}}async function d(c,m){let g=t.get(m);try{if(await dt(
c.subscriber.subscribe(m)),c!==n)return;i=0,o=void 0,g.confirmation.settle()}catch(w){if(c!==n)return;/^[A-Z]+ /.test(en(
w)??"")?g.confirmation.settle(w):c.j(w)}}function f(c,m){let{listeners:g}=t.get(c)??{};for(let w of[...g??[]])g?.has(w)&&
w(m)}function u(){clearTimeout(a),clearTimeout(r),r=void 0;let{subscriber:c}=n??{};n=void 0,c?.close()}function h(c,m){t.
get(c)===m&&(t.delete(c),n?.open&&n.subscriber.unsubscribe(c).catch(()=>{}),!t.size&&(n?.open?(n.subscriber.keepsAlive(!1),
a=rn(setTimeout(u,ur))):u()))}function l(c){clearTimeout(a);let m={listeners:new Set,confirmation:tn()};return t.set(c,m),
n?.open?(n.subscriber.keepsAlive(!0),d(n,c)):!n&&!r&&(i=0,o=void 0,s()),m}return{async listen(c,m){let g=t.get(c)??l(c),
w=v=>m(v);g.listeners.add(w);let y=()=>{g.listeners.delete(w)&&!g.listeners.size&&h(c,g)};try{await dt(g.confirmation.promise)}catch(v){
throw y(),new Error(`no subscription: ${[v,o].map(en).filter(Boolean).join(", ")}`,{cause:o??v})}return y}}}var en=e=>e?.
message;function tn(){let e=()=>{},t=new Promise((r,a)=>{e=i=>i===void 0?r():a(i)});t.catch(()=>{});let n={settled:!1,promise:t,
settle(r){n.settled=!0,e(r)}};return n}function dt(e){let t,n=new Promise((r,a)=>{t=rn(setTimeout(()=>a(new Error(`no an\
swer within ${Zt} ms`)),Zt))});return Promise.race([e,n]).finally(()=>clearTimeout(t))}function rn(e){return e.unref?.(),
e}var on=new Map;async function dr(e){let t=await globalThis.crypto?.subtle?.digest("SHA-1",new TextEncoder().encode(e)),n=t?
Array.from(new Uint8Array(t),r=>r.toString(16).padStart(2,"0")).join(""):"";return on.set(e,n),n}function an(e){return{set:(t,n,{
px:r})=>e(["SET",t,n,"NX","PX",String(r)],t),async eval(t,n,r){let a=[String(n.length),...n,...r],i=on.get(t)??await dr(
t);if(i)try{return await e(["EVALSHA",i,...a],n[0])}catch(o){if(!/^NOSCRIPT/.test(o?.message??""))throw o}return e(["EVA\
L",t,...a],n[0])}}}var mr="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";function sn(e){
return{...e,deleteIf:async(t,n)=>Number(await e.eval(mr,[t],[n]))}}function Io(e,t={}){let{wakeups:n=!0}=t;if(typeof e?.call!="function")throw new TypeError("ioredis() takes an ioredis Re\
dis or Cluster.");if(e.options?.keyPrefix)throw new TypeError("ioredis(): the client has a keyPrefix. Use a client witho\
ut, and createLocks' option prefix.");let r={...sn(cn(e)),sharesProcess:!0};return"nodes"in e&&(r.nodes=()=>e.nodes("mas\
ter").map(cn)),n&&e.duplicate&&(r.wakeups=nn(a=>wr(e,a))),r}function cn(e){return an(async t=>e.call(...t))}var hr={lazyConnect:!0,
retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,enableAutoPipelining:!1,
commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0};function wr(e,{message:t,j:n}){
let r="nodes"in e?e.nodes("master"):[e],a=r[Math.floor(Math.random()*r.length)];if(!a)throw new Error("the cluster has n\
o node yet");let i=a.duplicate(hr);return i.on("message",t),i.on("error",n),i.on("end",()=>n()),{opened:i.connect(),subscribe:o=>i.
subscribe(o),unsubscribe:o=>i.unsubscribe(o),keepsAlive:o=>o?i.stream?.ref?.():i.stream?.unref?.(),close:()=>i.disconnect()}}var gr=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;function pr({url:e,token:t,allowHttp:n,timeout:r=1}){let a=(s,d)=>{
if(!s)throw new TypeError(`upstash(): ${d}.`)};a(/^https?:\/\/[^\s@]+$/.test(e),"url is no https address; it is UPSTASH_\
REDIS_REST_URL");let i=/^https/.test(e)||n||gr.test(e);a(i,"http: shows the token to the network; use https:, or allowHt\
tp");let o=typeof t=="string"&&/^[!#-&(-~]+$/.test(t);a(o,"token is empty, or has quotes or spaces; it is UPSTASH_REDIS_\
REST_TOKEN"),a(r>=1,"timeout is not in milliseconds, from 1 up")}function vr(e){pr(e);let{url:t,token:n,timeout:r=5e3}=e;
return async a=>{let i=e.fetch??fetch,o=new AbortController,s=setTimeout(()=>o.abort(),Math.min(r,2**31-1));try{let d=await i(
t,{method:"POST",headers:{authorization:`Bearer ${n}`,"content-type":"application/json"},body:JSON.stringify(a),redirect:"\
manual",signal:o.signal,..."cache"in Request.prototype&&{cache:"no-store"}});return yr(d.status,await d.text())}catch(d){
throw o.signal.aborted?new Error(`no answer within ${r} ms`):d}finally{clearTimeout(s)}}}function yr(e,t){let n={};try{n=
Object(JSON.parse(t))}catch{}let{result:r,error:a}=n;if(e===200&&r!==void 0)return r;let i=e===400&&a?`${a}`:`HTTP ${e}:\
 ${a??"no answer of Upstash's"}`;throw Object.assign(new Error(i),{definitive:!!a&&e>400&&e<500})}var br="#!lua flags=al\
low-key-locking",Er=["sendCommand","customCommand","send"],Tr=Object.assign(e=>{let t=e;if(typeof t?.eval=="function"&&typeof t.
set=="function"){if(Er.some(n=>n in t))throw new TypeError("upstash(): this is no client of @upstash/redis.");return fn(
t)}return xr(e)},{fromEnv:e=>{let{UPSTASH_REDIS_REST_URL:t,UPSTASH_REDIS_REST_TOKEN:n}=e;return Tr({url:t,token:n})}});function xr(e){
let t=vr(e),n=!0;return{...e.subscribe&&{wakeups:e.subscribe(e)},...fn({set:(r,a,{px:i})=>t(["SET",r,a,"NX","PX",String(
i)]),eval:(r,a,i)=>t(["EVAL",r,String(a.length),...a,...i])}),async deleteIf(r,a){if(!n)return 0;try{return await t(["DE\
LEX",r,"IFEQ",a])}catch(i){throw/unknown command|not available/i.test(i.message)&&(n=!1),i}}}}function fn(e){let t=!0;return{
set:(n,r,a)=>e.set(n,r,a),async eval(n,r,a){if(t&&r.length)try{return await e.eval(br+n,r,a)}catch(i){if(!/shebang/i.test(
i.message))throw i;t=!1}return e.eval(n,r,a)}}}ie();function ce({l:e,majority:t},n){let r=n.flatMap(({failure:o},s)=>o?[{...o,position:s}]:[]),a=r.filter(({G:o})=>!o),
i=r.map(({text:o,position:s})=>`[${s}] ${o}`).join("; ");return{outage:{text:`${r.length} of ${e.length} stores failed: ${i}`,
J:(a[0]??r[0])?.J??"",K:!1,G:a.length<=e.length-t,errors:r.map(({text:o,position:s})=>Object.assign(new Error(o),{position:s}))}}}
function ve(e,t){return e.map(({b:r})=>r).sort((r,a)=>a-r||0)[t-1]??0}function Le(e){let t=new Map;for(let a of e)t.set(
a,(t.get(a)??0)+1);let[[n,r]=[void 0,0]]=[...t].sort(([,a],[,i])=>i-a);return{value:n,count:r}}async function Ie(e){try{
return{answer:await e()}}catch(t){return{failure:D(t)}}}var kr=10;function Ne(e,t,n=1/0){let r=e.monotonic()+n-Math.min(
kr,n/10),a,i,o=!1;return{async decide(s,d){try{return await new Promise((f,u)=>{if(i=()=>u(new Error("given up")),o)return i();
let h=s.map(()=>({})),l=s.length,c=()=>{try{let w=d(h,l);if(w==null)return;f(w)}catch(w){u(w)}l=0},m=Math.max(0,Math.min(
t,r-e.monotonic()));a=e.timer(m,()=>{let w=D(`no answer within ${Math.round(m)} ms`);for(let[y,v]of h.entries())!v.answer&&
!v.failure&&(h[y]={failure:w});l=0,c()});let g=w=>y=>{l&&(h[w]=y,l--,c())};s.forEach((w,y)=>{w.then(g(y))})})}finally{a?.
cancel(),i=void 0}},end(){o=!0,i?.()}}}async function Q(e,t,n,r,a){let i;try{return await n(async o=>{i=Ne(t.clock,e.limitOf(
t),o);let s=e.l.map((d,f)=>Ie(()=>r(d,f)));return i.decide(s,(d,f)=>{let u=a(d,f);if(!u&&!f)throw ce(e,d);return u&&{verdict:u,
votes:s,seen:d}})})}finally{i?.end()}}ie();Z();he();var ln=`
local function H()${me}
end
local E=H()
local I=E[1]=='granted'and ARGV[5]=='1'and redis.pcall('INFO','server')
if type(I)=='string'then
local function J(K)
local L,r=I:find(K,1,true)
return r and I:match('^%-?%w+',r+1)or''
end
E[4]='='..J('run_id:')..' '..J('uptime_in_seconds:')
end
return E`,un=`
local function M()${$e}
end
local E=M()
if E[1]=='gone'then
local t=redis.call('TIME')
E[3]=('%.0f'):format(t[1]*1000000+t[2])
end
return E`,mt=`${B}
local v,x,t=call('GET',a),e~=''and q(),call('TIME')
local u=t[1]*1000000+t[2]
if not v and d~=''and x~=','and x~='!'and u<=tonumber(ARGV[5])then
call('SET',a,c,'PX',d)
v=c
end
if v~=c then return j('gone')end
if e~=''then
local m,N=tonumber(f),tonumber(h)or 0
if x~='+'or N<m then
m=math.max(m,N)
local r=x and i:find(g,1,true)
if r then i=i:sub(1,r-2)..i:sub(r+23)end
h=('%.0f'):format(m)
local B=h..'+'..g..i:gsub('%+','.'):sub(1,168)
call('SET',b,B,'PX',math.max(0,math.ceil((m-u)/1000))+e)
end
end
return j('held',call('PTTL',a),h)`,dn=`
local function O()${J}
end
local E=O()
if ARGV[3]~=''and E[1] then
local B=redis.call('GET',KEYS[2])or''
local r=B:find(ARGV[1]:sub(1,23),1,true)
local x=r and B:sub(r-1,r-1)
if x=='+'or x=='.'then
redis.pcall('SET',KEYS[2],B:sub(1,r-2)..','..B:sub(r),'KEEPTTL')
end
end
return E`,mn=`${B}
local v=call('GET',a)
if not v then return j('free')end
g=v:sub(1,23)
return{'held',call('PTTL',a),#g==23 and q()=='+'and h or'','='..v}`;he();var Sr=1e3;function ht(e){if(e.size<=Sr)return;let[t]=e.keys();e.delete(t)}var fe=e=>e(1/0),wt=({fence:e,o:t})=>e?t:
"";function Or(e,t){let n=pe(e,t),r=new Set,a=new Set,i=new Map,o=new Map,s,d=0,f=-1/0;function u(l,c){let[m,g]=l.split(
" ");if(!m||!g)return;let w=t.monotonic();s!==void 0&&s!==m&&!((e.nodes?.()??[]).length>1)&&(f=d),s=m,d=w;let y=Math.max(
0,Math.min((Number(g)-1)*1e3,w-f));return y>=c?void 0:{text:`it has been running for ${Math.round(y/1e3)} s, and may hav\
e forgotten a lock`,J:`It counts after ${c} ms, the maxTtl`,K:!1,G:!0}}let h={...De(e,t),async vote(l,c,m,g){let w=[c,l.
ttl,wt(l),m?1:"",g?1:""],y={spent:!1};o.set(c,y),ht(o);try{let v=await n(fe,ln,"granted busy spent",l,...w);if(v.a!=="gr\
anted")return{answer:v};if(y.spent&&!l.w.q&&G({...l,c:h},c),l.fence!==!!v.fence)throw W(v);let E=u(v.d,g);return E?{answer:v,
failure:E}:{answer:v}}catch(v){return{failure:D(v)}}finally{o.get(c)===y&&o.delete(c)}},keep:(l,c,m)=>n(fe,un,"held gone\
 forced busy",l,c,m??""),raise:(l,c,m)=>n(fe,mt,"held gone",l,c,"",l.o,m,""),async repair(l,c,m,g,w,y){if(r.has(c)||l.w.
q||!l.F?.())return;let v=Ne(l.A,y),E=Ie(()=>n(fe,mt,"held gone",l,c,m,wt(l),g,w)),p=v.decide([E],(k,A)=>A?void 0:k).catch(
()=>{}),b={k:t.monotonic()+y,n:p,end:v.end};i.set(c,b),_(l,l.L,b),await p,i.get(c)===b&&i.delete(c)},spend(l){let c=o.get(
l);c&&(c.spent=!0)},async give(l,c,m){h.spend(c),r.add(c),ht(r);let g=i.get(c);if(g){let y=Math.max(1,g.k-t.monotonic());
await Y(l.A,y,()=>g.n).catch(()=>i.delete(c))}let w=await n(fe,dn,"freed gone forced unrecorded",l,c,m,wt(l));return w.a===
"freed"&&a.add(c),ht(a),a.has(c)&&w.a!=="forced"?{...w,a:"freed"}:w},async release(l,c,m,g){return await g(()=>h.give(l,
c,m))},look:l=>n(fe,mn,"held free",l,""),take:(l,c,m)=>n(fe,Ce,"granted busy gone",l,c,l.ttl,l.o,m)};return h}var Mr=64,
gt=new WeakMap;function hn(e,t){let n=gt.get(e)??new Set;for(let r of n)r.k<t&&n.delete(r);return n.size>=Mr}function pn({
limitOf:e},t,n,r,a,i){let{A:o,L:s,waitUntil:d,ttl:f,commandTimeout:u}=t,h=e(t),l,c=!0,m=()=>G({...t,c:n},r);function g(p){
return l=Ne(o,p),l.decide([a],([b],k)=>k?void 0:b)}async function w(){try{let p=await g(h);if(c=!1,!i(p))return!1;if(!p.
answer&&hn(n,o.monotonic())&&(p=await g(f)),p.answer)return i(p)&&await m(),!0;n.spend(r),hn(n,o.monotonic())||await y()}catch{}
return!0}async function y(){let p={k:o.monotonic()+f+u},b=gt.get(n)??new Set;gt.set(n,b.add(p)),await m(),b.delete(p)}function v(){
l.end(),c&&n.give(t,r,t.rest?.()??0).catch(()=>{})}let E=w();return _(t,s,{k:o.monotonic()+h+f,n:E,end:v}),at(d,E),E}var wn=({
answer:e,failure:t})=>e?e.a==="granted":!t?.K;function vn({electorate:e,timed:t,sent:n},r,a){let{l:i,majority:o}=e;if(r.
filter(({failure:c})=>c).length>i.length-o)return ce(e,r);let s=r.flatMap(({answer:c})=>c?.a==="busy"?[c]:[]),d=r.filter(
({answer:c,failure:m})=>!c&&!m).length,f=Math.max(1,o-a-d),u=t?ve(s,s.length-f+1):-1,h=Le(s.map(c=>c.d)).value??"";return{
a:s.length?"busy":"spent",b:u,fence:void 0,d:h,...n}}async function yn(e,t,n){let{electorate:r,call:a,token:i,round:o,ballots:s}=e;
e.spent=!0;let d=[],f=0,u=t.some(({answer:h})=>h?.a==="spent");for(let[h,l]of r.l.entries()){let c=t[h]??{};if(!wn(c))continue;
f++;let m=pn(r,a,l,i,s[h],wn).then(g=>{f--,u||=g});c.answer&&d.push(Ie(()=>m))}if(d.length&&await o.decide(d,(h,l)=>l?void 0:
!0),"outage"in n)throw n;return{...n,la:()=>u||f>0||n.a==="spent"}}async function Ar(e,t,n,r){let{electorate:a,call:i,token:o,
round:s,ballots:d}=e,{l:f,majority:u,clock:h}=a,l=z(h),c=d.map((E,p)=>Ie(async()=>{let{answer:b,failure:k}=await E,A=b?.
a==="granted"?await f[p]?.raise(i,o,r):b;if(k)throw{outage:k};return A})),m=E=>E.flatMap(({answer:p})=>p?.a==="held"&&p.
fence===r?[p]:[]),g=await s.decide(c,(E,p)=>{let b=m(E).length;return b>=u||b+p<u?E:void 0}),w=m(g);if(w.length>=u)return{
...n,b:ve(w,u),fence:r,...l};let y=vn(e,g,w.length),v={outage:D("the grant was over before its fence was agreed on")};return yn(
e,t,!("outage"in y)&&y.a==="spent"?v:y)}var gn=e=>e.flatMap(({answer:t})=>t?.a==="granted"?[t]:[]);async function Rr(e,t,n,r,a){
let{l:i,limitOf:o,longestOf:s,clock:d}=e,f,u;try{return await a(h=>{f=Ne(t.clock,o(t),h);let l=z(d),c=i.map(m=>m.vote(t,
n,r,s(t)));return u={electorate:e,call:t,token:n,timed:r,round:f,sent:l,ballots:c,spent:!1},Lr(u)})}catch(h){throw u?.spent?
{outage:D(h)}:h}finally{f?.end()}}async function Lr(e){let{electorate:t,call:n,round:r,sent:a,ballots:i}=e,{majority:o}=t,
s=await r.decide(i,(h,l)=>{let c=h.filter(({answer:m,failure:g})=>m?.a==="granted"&&!g).length;return c>=o||c+l<o?h:void 0}),
d=gn(s.filter(({failure:h})=>!h));if(d.length<o)return yn(e,s,vn(e,s,d.length));let f={a:"granted",b:ve(d,o),fence:void 0,
d:"",...a};if(!n.fence)return f;let u=Math.max(...gn(s).map(h=>h.fence));return d.filter(h=>h.fence===u).length>=o?{...f,
fence:u}:Ar(e,s,f,u)}var _e={a:"free",b:-1,fence:void 0,d:""};function Ir(e,t){let{l:n,majority:r,clock:a,limitOf:i}=e,o=(u,h)=>u.
flatMap(({answer:l})=>l&&h.includes(l.a)?[l]:[]),s=u=>u.filter(({failure:h})=>h).length,d=(u,h)=>h||s(u)>n.length-r?void 0:
u;return{l:[...n],majority:r,limitOf:i,ca({ttl:u,fair:h}){if(h)throw new U("fair: independent servers have no line that \
a majority agrees on. Use one server.");typeof u=="number"&&t&&u>t&&j("ttl",u,`at most the maxTtl of this quorum, ${t} m\
s`)},acquire:(u,h,l,c,m)=>Rr(e,u,h,c,m),async extend(u,h,l,c,m=0){let g=z(a);function w(p){p.forEach(async(b,k)=>{let{answer:A}=await b;
if(!l||A?.a!=="gone"||!A.fence)return;let T=Math.floor(ae(l)-V(a,g)),x=A.fence+T*1e3;T>0&&await n[k]?.repair(u,h,l,m,x,i(
u))})}let y=p=>{let b=o(p,"held");if(b.length>=r)return{...b[0],b:ve(b,r),...g};let k=o(p,"forced busy gone");if(k.length<=
n.length-r)return;let[A]=[...o(k.map(T=>({answer:T})),"forced"),...k.filter(jr),...k];return{...A,...g}},{verdict:v,votes:E}=await Q(
e,u,c,p=>p.keep(u,h,l),y);return v.a==="held"&&w(E),v},async release(u,h,l,c){let m=({failure:E})=>!!E,g=(E,p)=>{let[b,k]=[
o(E,"freed").length,o(E,"gone").length];if(b>=r)return{a:"freed"};if(!(b+p>=r)){if(b+k>=r)return{a:"gone"};if(!(b+k+p+s(
E)>=r))return{a:o(E,"forced").length?"forced":"unrecorded"}}},{verdict:w,votes:y,seen:v}=await Q(e,u,c,E=>E.give(u,h,l),
g);for(let[E,p]of n.entries())v[E]?.answer||pn(e,u,p,h,y[E],m);return w},async query(u,h){return(await Q(e,u,h,c=>c.look(
u),(c,m)=>{let g=o(c,"held"),{value:w="",count:y}=Le(g.map(({d:E})=>E)),v=g.filter(({d:E})=>E===w);if(y>=r){let E=Le(v.map(
k=>k.fence));if(E.count<r&&E.count+m>=r)return;let[,p,b=""]=/^([.?]?)t[\w-]{22}(?: ([\s\S]*))?$/.exec(w)??[];return{a:p===
"."?"kept":"held",b:ve(v.map(Nr),r),fence:E.count>=r?E.value:void 0,d:b}}return y+m+s(c)>=r?void 0:_e})).verdict},async ha(u,h,l){
let{verdict:c}=await Q(e,u,l,b=>b.look(u),d),m=c.map(({answer:b})=>b?.a==="held"?b.d:void 0),g=Le(m.filter(b=>b!==void 0)),
w=g.count>=r,y=o(c,"free").length;if(!w&&y>=r&&!m.includes(h))return _e;let v=async(b,k)=>{let A=m[k];if(c[k]?.failure)throw{
outage:c[k].failure};return A===void 0||w&&A!==g.value?_e:b.take(u,h,A)},{verdict:E}=await Q(e,u,l,v,d),p=o(E,"granted g\
one free").length>=r;return{..._e,a:p?"granted":"busy"}},async*Y(u,h){let l=[];for(let c of n)try{yield*c.Y(u,h),l.push(
{})}catch(m){l.push({failure:D(Object(m).cause??m)})}if(s(l)>=r)throw Me(u.prefix,"list",ce(e,l).outage)}}}var Nr=({b:e})=>({
b:e<0?1/0:e}),jr=({a:e})=>e==="busy";function Yo(e,t){(!Array.isArray(e)||!e.length)&&j("The list of stores",e,"one tran\
sport or more");let n=e.map(Ke),r=n.length;new Set(n).size<r&&j("A store",n[0],"there once: twice it would have two vote\
s");let a=oe(t,["quorum","timeout","maxTtl"],{}),i=Math.floor(r/2)+1,{quorum:o=i}=a;(!Number.isInteger(o)||o<i||o>r)&&j(
"quorum",o,`a whole number from ${i}, the majority of ${r}, to ${r}`);let s=a.timeout===void 0?void 0:F("timeout",a.timeout,
1,1/0),d=a.maxTtl===void 0?void 0:F("maxTtl",a.maxTtl,0,1/0);return{size:r,majority:o,open:f=>{let u=n.map(c=>Or(c,f));return Ir(
{l:u,majority:o,clock:f,limitOf:({ttl:c,commandTimeout:m})=>Math.min(s??Math.max(100,c/10),m),longestOf:({ttl:c})=>d??c},
d)}}}he();var bn=`
local m,H,B=(redis.call('GET',KEYS[3])or''):match('^([1-9]%d*) ([=!])(.*)$')
`,pt=`${bn}
if H=='='then return{'kept',-1,m,'='..B}end
if H and ARGV[5]~=''and ARGV[5]~=m then return{'failed',-1,m,'='}end
local function I()${me}
end
local E=I()
if H and E[1]=='granted'then redis.call('DEL',KEYS[3])end
if H and E[1]=='busy'then E[3]=m end
return E`,En=`
if redis.call('GET',KEYS[1])==ARGV[1] then redis.call('SET',KEYS[3],ARGV[5],'PX',ARGV[4])end
${J}`,Tn=`${bn}
if not H then return{'free',-1,'','='}end
return{H=='='and'kept'or'failed',-1,m,'='..B}`,xn=`${B}
local J=tonumber((call('GET',KEYS[3])or''):match('^%d+'))or 0
local m=tonumber(f:match('^%d+'))
if J==m then return j('held')end
if J>m or call('GET',a)~=c then return j('gone')end
call('SET',KEYS[3],f,'PX',d)
return j('held')`;ie();Z();var kn=new WeakMap,Pr=1e3;async function $r(e,t,n){let{clock:r,w:a,z:i}=e,o=kn.get(a)??new Map;kn.set(a,o);let s=r.monotonic(),
d=s+e.wait;for(let f=!1;;f=!0){let u=d-r.monotonic(),h=u-Math.min(Pr,e.wait/4),l=o.get(i);if(l&&h>0){let g=await Hr(e,h,
l);if(g&&"text"in g)return g;if(g&&t&&s<=(g.before??s))return{thrown:t(g.thrown)};continue}let c=g=>n({...e,wait:f?Math.
max(1,u):e.wait},g),m=l?c(()=>{}):Cr(o,i,c);return f?m.catch(g=>Promise.reject(qr(g,Math.round(r.monotonic()-s)))):m}}function Cr(e,t,n){
let r=()=>{},a=new Promise(s=>{r=s}),i=()=>r(void 0),o=n(i);return o.then(s=>r("text"in s?{text:s.text}:s),i),e.set(t,a),
a.then(()=>e.delete(t)),o}async function Hr(e,t,n){let{clock:r,signal:a,u:i}=e,o={},s=()=>ee(o,a?.reason);a?.aborted&&s(),
a?.addEventListener("abort",s);let d=Y(r,t,()=>n,o).catch(()=>{if(o.y)throw o.y.reason}).finally(()=>a?.removeEventListener(
"abort",s));return _(e,i,{k:r.monotonic()+t,n:d,end:()=>ee(o,re())}),d}function qr(e,t){if(!ze(e,"TIMEOUT"))return e;let n=e.
message.replace(`all of ${e.waited} ms`,`all of ${t} ms`);return Object.assign(e,{waited:t,message:n})}var Fe=async(e,{clock:t,
z:n,fa:r},a,i,o,s)=>{let d="",f=await Ue(t,a,o,async()=>{let u=[n,r,it+n,...i===pt?[ge+n]:[]],h=await e.p?.eval(i,u,s.map(
String));if(!Array.isArray(h)||h[0]!=="kept")return h;let[l,c,m,g,...w]=h,y=typeof g=="string"&&g[0]==="=";return y&&(d=
g.slice(1)),[l,c,m,y?"=":"?",...w]});return f.a==="kept"?{...f,d}:f};async function On({value:e},t){try{return await t()}catch(n){
let r=JSON.stringify(e).slice(1,-1),a=qe(n).replaceAll(e,"<result>").replaceAll(r,"<result>");throw Object.assign(new Error(
a),{definitive:Object(n).definitive})}}function Ur(e,t){let n={c:e,unsure:!1,cargo:()=>{}};function r(o,s){return n.served=
s,{...s,a:"granted",b:o.ttl,...z(o.clock)}}async function a({clock:o},s){let d=o.monotonic();try{let f=await s();return f.
a==="busy"&&(n.asked=d),f}catch(f){throw n.unsure=!0,f}}let i={acquire:(o,s,d,f,u)=>a(o,async()=>{let{ttl:h,o:l}=o,c=[s,
h,l,f?1:"",t?n.old??"":""],m=await Fe(e,o,u,pt,"granted busy spent kept failed",c);if(m.a==="kept"||m.a==="failed")return r(
o,m);if(m.a==="granted"&&!m.fence)throw W(m);return m.a==="busy"&&(n.old??=m.fence??0),m}),async release(o,s,d,f){let u=n.
cargo(s);if(!u)return e.release(o,s,d,f);let h=[s,d,o.o,u.keep,u.value];return On(u,()=>Fe(e,o,f,En,"freed gone forced u\
nrecorded",h))}};return n.c={...e,...e.l?Dr(n,e,t,r,a):i},n}function Dr(e,t,n,r,a){let{l:i=[],majority:o=i.length,limitOf:s=({
commandTimeout:l})=>l}=t,d={l:i,majority:o,limitOf:s},f=l=>l(1/0),u=l=>l.filter(({failure:c})=>c).length;async function h(l,c){
let m=v=>Fe(v,l,f,Tn,"kept failed free",[]),g=(v,E)=>{let p=v.flatMap(({answer:T})=>T?.fence?[T]:[]),b=({fence:T})=>p.filter(
x=>x.fence===T).length,[k]=p.sort((T,x)=>b(x)-b(T)),A=k?b(k):0;if(A>=o)return{found:k};if(!(A+E>=o)){if(u(v)>i.length-o)
throw ce(d,v);return{}}},{found:w}=(await Q(d,l,c,m,g)).verdict,y=w?.a==="failed"&&w.fence;return e.old??=y||0,!y||n&&y!==
e.old?w:void 0}return{acquire:(l,c,m,g,w)=>a(l,async()=>{let y=await h(l,w).catch(()=>{});if(y)return r(l,y);let v=await t.
acquire(l,c,m,g,w);if(v.a!=="granted")return v;let E;try{E=await h(l,w)}catch(p){throw G({...l,c:t},c),{outage:D(p)}}return!E||
E.a==="failed"&&e.asked===void 0?v:(e.unsure=!0,r(l,E))}),async release(l,c,m,g){let w=e.cargo(c);if(w){let y=[c,w.keep,
"",w.value];await Q(d,l,g,E=>On(w,()=>Fe(E,l,f,xn,"held gone",y)),(E,p)=>{let b=E.filter(({answer:k})=>k?.a==="held").length;
if(b>=o)return E;if(!(b+p>=o)){if(b+u(E)>=o)throw ce(d,E);return E}})}return t.release(l,c,m,g)}}}var vt=class extends Error{name="\
SingleFlightError";code="FAILED";lockName;constructor(e,t){super(`Another caller computed ${JSON.stringify(e)}, and fail\
ed.`,t),this.lockName=e}},Gr=["keep","encode","decode","onFailure","share"],Ve=30*864e5,Kr=5e3,Sn=1e3,Br=e=>e===void 0?"":
JSON.stringify(e),Yr=e=>e===""?void 0:JSON.parse(e);async function Zo(e,t,n,r){let a=Object(e);if(!a[Oe])throw new U("si\
ngleFlight() takes locks made by createLocks of the same copy of holdfast. Import both the same way: one version, both b\
y import or both by require.");typeof r!="function"&&j("compute",r,"a function");let{keep:i,encode:o=Br,decode:s=Yr,onFailure:d="\
retry",share:f}=Object(n);d!=="retry"&&d!=="fail"&&j("onFailure",d,'"retry" or "fail"');for(let[v,E]of Object.entries({encode:o,
decode:s}))typeof E!="function"&&j(v,E,"a function");if(typeof(f??!0)!="boolean"&&j("share",f,"a boolean"),Object(n).fence===
!1)throw new U("fence: false: a flight always has a fence.");if(Object(n).fair===!0)throw new U("fair: true: a flight st\
ands in no line; who waits for its result gets it all at once.");let u=d==="fail",h=typeof i=="function"?void 0:_r(i),l=Math.
min(h===void 0?Sn:(h||Ve)/2,u?Sn:Ve),c=a[Oe](t,{...n,fence:!0},!0,Gr);async function m(v,E=()=>{}){let p=Ur(v.c,u),b=await Ge(
{...v,c:p.c,t:M=>Math.min(v.t(M),l),v:v.v&&(M=>{(M.type!=="acquired"||!p.served)&&v.v?.(M)})},!1),{served:k}=p;if(k)return p.
unsure&&G(v,b.token),k.a==="kept"?{text:k.d}:{thrown:new vt(t),before:p.asked};let{I:A,da:T}=Ae({...v,c:p.c},b.token,b.fence,
b);A.signal.addEventListener("abort",E);let x,L=u?Kr:0;try{let M=await r(A),R=await o(M);Se(R,1/0)||j("What encode made",
R,"well-formed text");let I=await s(R);L=h??F("keep",i(M),0,Ve),x={text:R,result:I}}catch(M){x={thrown:M}}let S=`${b.fence}\
 ${"text"in x?`=${x.text}`:"!"}`;p.cargo=M=>L&&M===b.token&&!A.signal.aborted?{token:M,keep:L,value:S}:void 0;let O=await T();
if(O&&"text"in x)throw se(t,O,x.result);return x}let g=v=>v instanceof vt?v:new vt(t,{cause:v}),y=f??(c.c.l??[c.c]).every(
({p:v})=>v?.sharesProcess)?await $r(c,u?g:void 0,m):await m(c);if("thrown"in y)throw y.thrown;return"result"in y?y.result:
await s(y.text)}function _r(e){let t=Number(typeof e=="string"?Number.NaN:e);return t>0&&t<1e3&&j("keep",e,`"${t}s" or "${t}\
ms": below 1000 a bare number is ambiguous`),F("keep",e,0,Ve)}export{Je as LockBackendError,We as LockClosedError,de as LockError,Te as LockLostError,U as LockOptionsError,Ee as LockTimeoutError,
vt as SingleFlightError,fr as createLocks,Io as ioredis,ze as isLockError,Yo as quorum,Zo as singleFlight,Tr as upstash};
